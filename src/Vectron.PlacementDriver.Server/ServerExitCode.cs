namespace Vectron.PlacementDriver.Server;

/// <summary>The exit codes of the process. Process supervisors rely on them, so never change the values.</summary>
internal enum ServerExitCode
{
    /// <summary>The node was stopped on request, or a subcommand succeeded.</summary>
    Ok = 0,

    /// <summary>A bug, or a failed <c>healthcheck</c>; the log says what happened.</summary>
    Unexpected = 1,

    /// <summary>A flag, environment variable or appsettings value is invalid. Restarting will not help.</summary>
    WrongSettings = 2,

    /// <summary>
    /// The data directory is in use, damaged or not writable, or it belongs to another node, another cluster or the
    /// original Go implementation of the driver.
    /// </summary>
    DataDirectoryRefused = 3,

    /// <summary>An address to listen on is in use or does not belong to this machine.</summary>
    AddressUnavailable = 4,

    /// <summary>In-flight work did not end within <c>-shutdown-timeout</c>.</summary>
    ShutdownTimedOut = 5,

    /// <summary>
    /// Memory ran out, or the log, the state machine or one of Raft's loops failed. The node stopped to avoid returning
    /// wrong results.
    /// </summary>
    Broken = 70,

    /// <summary>A second stop signal, such as SIGTERM, arrived during shutdown and forced an immediate exit.</summary>
    Interrupted = 130,
}
