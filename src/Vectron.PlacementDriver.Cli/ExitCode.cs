namespace Vectron.PlacementDriver.Cli;

/// <summary>The exit codes of the process. Scripts depend on these numbers, so never change them.</summary>
internal enum ExitCode
{
    /// <summary>The command succeeded.</summary>
    Done = 0,

    /// <summary>An unexpected error occurred, which indicates a bug. Standard error has the details.</summary>
    Unexpected = 1,

    /// <summary>The command line is invalid, or a value is out of range.</summary>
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

    /// <summary>The result is negative: <c>can-stop</c> says no, or a check found a problem.</summary>
    No = 7,

    /// <summary><c>--wait</c> timed out; the change continues.</summary>
    WaitTimedOut = 8,

    /// <summary>The operator did not confirm the change, so nothing was done.</summary>
    NotConfirmed = 9,

    /// <summary>The command was interrupted, for example with Ctrl+C.</summary>
    Interrupted = 130,
}
