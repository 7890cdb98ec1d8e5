using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>The driver cannot do what the command line asks for.</summary>
internal sealed class RefusedException(string message) : Exception(message)
{
    /// <summary>One of <see cref="FailureCodes"/>; null for a plain refusal.</summary>
    public string? Code { get; init; }

    /// <summary>How an existing collection differs from the one that was asked for; otherwise null.</summary>
    public IReadOnlyList<MessageReport.Difference>? Differences { get; init; }
}
