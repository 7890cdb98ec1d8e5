namespace Vectron.PlacementDriver.Cli.Output;

/// <summary>The values of <see cref="Report.Code"/>. Scripts depend on them, so never change one.</summary>
internal static class FailureCodes
{
    /// <summary>No node answered, and the write may have been applied anyway.</summary>
    public const string OutcomeUnknown = "outcome-unknown";

    /// <summary>The thing to create exists.</summary>
    public const string AlreadyExists = "already-exists";

    /// <summary>The collection exists, but is not as asked.</summary>
    public const string Differs = "differs";

    /// <summary>A limit of the cluster or of the caller is reached.</summary>
    public const string LimitReached = "limit-reached";

    /// <summary>The nodes are too old for the command.</summary>
    public const string Unsupported = "unsupported";

    /// <summary>The code of a failure about which only its exit code is known; null for a success.</summary>
    public static string? Of(ExitCode exitCode) => exitCode switch
    {
        ExitCode.Done => null,
        ExitCode.WrongUsage => "wrong-usage",
        ExitCode.Unreachable => "unreachable",
        ExitCode.NotFound => "not-found",
        ExitCode.Refused => "refused",
        ExitCode.Forbidden => "forbidden",
        ExitCode.No => "check-failed",
        ExitCode.WaitTimedOut => "wait-timed-out",
        ExitCode.NotConfirmed => "not-confirmed",
        ExitCode.Interrupted => "interrupted",
        _ => "unexpected",
    };
}
