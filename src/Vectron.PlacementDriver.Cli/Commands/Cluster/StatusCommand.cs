using System.CommandLine;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary>
/// <c>status</c>: shows an overview of the cluster. It works even if a majority of the nodes is down.
/// </summary>
internal static class StatusCommand
{
    // During an outage, an operator should not wait long for an election that never succeeds.
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(4);

    // Must be longer than the time that a node waits for unresponsive members.
    private static readonly TimeSpan TimeoutPerNode = TimeSpan.FromSeconds(2);

    /// <summary>Builds the command.</summary>
    public static Command Build() => new Command("status", "Shows the cluster at a glance, and its problems").WithReport(BuildReportAsync);

    private static async Task<Report> BuildReportAsync(Session session, CancellationToken cancellationToken)
    {
        try
        {
            var status = await FetchStatusAsync(session, Consistency.Linearizable, cancellationToken);
            return StatusReport.Of(await ReportedHealth.CompleteAsync(session, status, isThorough: false, cancellationToken));
        }
        catch (PlacementDriverException failure) when (failure.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded)
        {
            if (await TryReadLocalStatusAsync(session, cancellationToken) is { } localStatus)
            {
                return StatusReport.Of(ReportedHealth.CompleteLocal(localStatus, failure.Detail));
            }

            throw;
        }
    }

    private static async Task<GetClusterStatusResponse?> TryReadLocalStatusAsync(Session session, CancellationToken cancellationToken)
    {
        try
        {
            return await FetchStatusAsync(session, Consistency.Local, cancellationToken);
        }
        catch (PlacementDriverException)
        {
            return null;
        }
    }

    private static async Task<GetClusterStatusResponse> FetchStatusAsync(
        Session session, Consistency consistency, CancellationToken cancellationToken) =>
        (await session.Admin.GetClusterStatusAsync(
            new PlacementCallOptions
            {
                Consistency = consistency,
                Timeout = session.GetTimeoutOrDefault(DefaultTimeout),
                AttemptTimeout = TimeoutPerNode,
            },
            cancellationToken)).Value;
}
