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
/// <remarks>
/// The command prefers a linearizable read, which needs a majority. If that read fails or is slow, it also asks each
/// node for its local status.
/// </remarks>
internal static class StatusCommand
{
    // During an outage, an operator should not wait long for an election that never succeeds.
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(4);

    // Must be longer than the time that a node waits for unresponsive members.
    private static readonly TimeSpan TimeoutPerNode = TimeSpan.FromSeconds(2);

    /// <summary>Builds the command.</summary>
    public static Command Build() =>
        new Command("status", "Shows the cluster at a glance, and its problems").WithReport(BuildReportAsync);

    private static async Task<Report> BuildReportAsync(Session session, CancellationToken cancellationToken)
    {
        var timeout = session.GetTimeoutOrDefault(DefaultTimeout);
        var callOptions = new PlacementCallOptions
        {
            Consistency = Consistency.Linearizable,
            Timeout = timeout,
            AttemptTimeout = TimeoutPerNode,
        };
        var linearizableRead = session.Admin.GetClusterStatusAsync(callOptions, cancellationToken);

        // Start the fallback early enough for both reads to end within the timeout: by default after 2 of 4 seconds.
        var fallbackTimeout = timeout < TimeoutPerNode ? timeout : TimeoutPerNode;
        var headStart = timeout - fallbackTimeout;
        await Task.WhenAny(linearizableRead, Task.Delay(headStart, cancellationToken));

        Task<GetClusterStatusResponse?>? fallback = null;
        if (!linearizableRead.IsCompletedSuccessfully)
        {
            fallback = TryReadNewestLocalStatusAsync(session, fallbackTimeout, cancellationToken);
        }

        try
        {
            var status = (await linearizableRead).Value;
            await ReportedHealth.FetchAndAddMissingFindingsAsync(session, status, isThorough: false, cancellationToken);
            return StatusReport.Of(status);
        }
        catch (PlacementDriverException failure)
            when (failure.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded)
        {
            // If the read was quick and only the fetch after it failed, no fallback has started yet.
            fallback ??= TryReadNewestLocalStatusAsync(session, fallbackTimeout, cancellationToken);
            var localStatus = await fallback;
            if (localStatus is null)
            {
                throw;
            }

            ReportedHealth.AddFindingsAndMarkUnavailable(localStatus, failure.Detail);
            return StatusReport.Of(localStatus);
        }
    }

    // Asks all nodes at once, because any of them may hang. Returns null if no node answers.
    private static async Task<GetClusterStatusResponse?> TryReadNewestLocalStatusAsync(
        Session session, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var addresses = GlobalOptions.GetAddresses(session.ParseResult);
        var reads = addresses.Select(address => TryAskNodeAsync(session, address, timeout, cancellationToken));
        var answers = await Task.WhenAll(reads);
        return answers.Where(answer => answer is not null).MaxBy(answer => answer!.AppliedIndex);
    }

    private static async Task<GetClusterStatusResponse?> TryAskNodeAsync(
        Session session, string address, TimeSpan timeout, CancellationToken cancellationToken)
    {
        await using var client = session.CreateNodeClient(address);
        try
        {
            var options = new PlacementCallOptions
            {
                Consistency = Consistency.Local,
                Timeout = timeout,
                AttemptTimeout = timeout,
            };
            return (await client.Admin.GetClusterStatusAsync(options, cancellationToken)).Value;
        }
        catch (PlacementDriverException)
        {
            return null;
        }
    }
}
