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
        // If the linearizable read fails, the command shows a node's local status. The local read starts during the
        // last part of the timeout, so that both reads end within the timeout.
        var timeout = session.GetTimeoutOrDefault(DefaultTimeout);
        var localTimeout = timeout < TimeoutPerNode ? timeout : TimeoutPerNode;
        var read = session.Admin.GetClusterStatusAsync(
            new PlacementCallOptions { Consistency = Consistency.Linearizable, Timeout = timeout, AttemptTimeout = TimeoutPerNode }, cancellationToken);
        await Task.WhenAny(read, Task.Delay(timeout - localTimeout, cancellationToken));
        var localRead = read.IsCompletedSuccessfully ? null : TryReadLocalStatusAsync(session, localTimeout, cancellationToken);
        try
        {
            return StatusReport.Of(await ReportedHealth.CompleteAsync(session, (await read).Value, isThorough: false, cancellationToken));
        }
        catch (PlacementDriverException failure) when (failure.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded)
        {
            localRead ??= TryReadLocalStatusAsync(session, localTimeout, cancellationToken);
            if (await localRead is { } localStatus)
            {
                return StatusReport.Of(ReportedHealth.CompleteLocal(localStatus, failure.Detail));
            }

            throw;
        }
    }

    // Asks all nodes at once, because any of them may hang. Returns the newest state.
    private static async Task<GetClusterStatusResponse?> TryReadLocalStatusAsync(Session session, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var answers = await Task.WhenAll(GlobalOptions.GetAddresses(session.ParseResult).Select(async address =>
        {
            await using var client = session.CreateNodeClient(address);
            try
            {
                var options = new PlacementCallOptions { Consistency = Consistency.Local, Timeout = timeout, AttemptTimeout = timeout };
                return (await client.Admin.GetClusterStatusAsync(options, cancellationToken)).Value;
            }
            catch (PlacementDriverException)
            {
                return null;
            }
        }));
        return answers.OfType<GetClusterStatusResponse>().MaxBy(answer => answer.AppliedIndex);
    }
}
