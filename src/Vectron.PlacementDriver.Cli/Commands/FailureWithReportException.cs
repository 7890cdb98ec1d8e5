using Vectron.PlacementDriver.Cli.Output;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>A failure that has a report of its own. A script gets that report as the only JSON object.</summary>
internal sealed class FailureWithReportException(Report report, Exception cause) : Exception(cause.Message, cause)
{
    /// <summary>What the command has found before it failed.</summary>
    public Report Report { get; } = report;
}
