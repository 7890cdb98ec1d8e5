namespace Vectron.PlacementDriver.WorkerCheck;

/// <summary>The exit codes of vectron-worker-check.</summary>
internal enum CheckExitCode
{
    /// <summary>All changes that were asked for work.</summary>
    AllWork = 0,

    /// <summary>The command line is wrong, or its program cannot be checked.</summary>
    WrongUsage = 2,

    /// <summary>No change fails, but one was not tested.</summary>
    Untested = 3,

    /// <summary>A change fails.</summary>
    Fails = 7,

    /// <summary>Ctrl+C or another signal has ended the run.</summary>
    Interrupted = 130,
}
