namespace Vectron.PlacementDriver.Cli;

/// <summary>The exit codes of the process. Scripts depend on these numbers, so never change them.</summary>
internal enum ExitCode
{
    /// <summary>The command succeeded.</summary>
    Done = 0,

    /// <summary>A bug; standard error says what happened.</summary>
    Unexpected = 1,

    /// <summary>The command line is wrong, or a value in it is out of its bounds.</summary>
    WrongUsage = 2,

    /// <summary>No node answered in time. If a write may have been applied anyway, the message says so.</summary>
    Unreachable = 3,

    /// <summary>Something named on the command line does not exist.</summary>
    NotFound = 4,

    /// <summary>
    /// The driver refused the request, because of the cluster's state, a limit, or a missing feature.
    /// </summary>
    Refused = 5,

    /// <summary>The caller is not authenticated, or lacks permission.</summary>
    Forbidden = 6,

    /// <summary>The answer is no, or a check found a problem.</summary>
    No = 7,

    /// <summary><c>--wait</c> timed out; the change continues.</summary>
    WaitTimedOut = 8,

    /// <summary>The operator did not confirm the change, so nothing was done.</summary>
    NotConfirmed = 9,

    /// <summary>Interrupted from the keyboard.</summary>
    Interrupted = 130,
}
