using System.CommandLine;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Health.Nodes;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary>
/// <c>status</c>: shows an overview of the cluster. It works even if a majority of the nodes is down.
/// </summary>
/// <remarks>
/// The command prefers a linearizable read, which needs a majority. If that read fails or is slow, it also asks each
/// node for its local status.
/// </remarks>
internal static class StatusCommand
{
    // During an outage, an operator should not wait long for an election that never succeeds.
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(4);

    /// <summary>Builds the command.</summary>
    public static Command Build() =>
        new Command("status", "Shows the cluster at a glance, and its problems").WithReport(BuildReportAsync);

    private static async Task<Report> BuildReportAsync(Session session, CancellationToken cancellationToken)
    {
        var timeout = session.GetTimeoutOrDefault(DefaultTimeout);
        var reader = new StatusReader(session, timeout);
        var read = reader.ReadLinearizableAsync(StatusSurvey.TimeoutPerNode, cancellationToken);
        var fallback = reader.AskAllIfSlowAsync(read, Consistency.Local, cancellationToken);
        try
        {
            var status = await read;
            VersionGuard.CheckNodes(status);
            return StatusReport.Of(status);
        }
        catch (PlacementDriverException failure) when (StatusReader.IsOutage(failure))
        {
            var localStatus = await fallback;
            if (localStatus is null)
            {
                throw;
            }

            localStatus = await new MemberListCheck(session, timeout).CorrectAsync(localStatus, cancellationToken);
            VersionGuard.CheckNodes(localStatus);
            OutageHealth.Mark(localStatus, failure.Detail);
            return StatusReport.Of(localStatus);
        }
    }
}
