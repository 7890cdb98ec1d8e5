using Grpc.Core;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>
/// Chooses the node whose status describes the cluster. To a node that is cut off, the healthy majority seems to be
/// down, so its status is used only if no other address gives a better one.
/// </summary>
internal sealed class StatusReader(Session session, TimeSpan timeout)
{
    /// <summary>The time for one node's answer. It is longer than a node waits for unresponsive members.</summary>
    public static readonly TimeSpan TimeoutPerNode = TimeSpan.FromSeconds(2);

    private TimeSpan FallbackTimeout => timeout < TimeoutPerNode ? timeout : TimeoutPerNode;

    private bool HasOneAddress => GlobalOptions.GetAddresses(session.ParseResult).Length == 1;

    /// <summary>Whether a read failed because no node could serve it in time.</summary>
    public static bool IsOutage(PlacementDriverException failure) =>
        failure.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded;

    /// <summary>Reads the status without waiting for a leader. It may be outdated.</summary>
    public async Task<GetClusterStatusResponse> ReadLocalAsync(CancellationToken cancellationToken)
    {
        var options = new PlacementCallOptions { Consistency = Consistency.Local, Timeout = timeout };
        var status = (await session.Admin.GetClusterStatusAsync(options, cancellationToken)).Value;
        if (IsFromServingMajority(status) || HasOneAddress)
        {
            return status;
        }

        return ChooseBetter(status, await AskAllAsync(Consistency.Local, cancellationToken));
    }

    /// <summary>Reads the current status, which needs a majority.</summary>
    /// <param name="attemptTimeout">The time for each node; null for the client's default.</param>
    /// <param name="cancellationToken">Cancels the calls.</param>
    public async Task<GetClusterStatusResponse> ReadLinearizableAsync(
        TimeSpan? attemptTimeout, CancellationToken cancellationToken)
    {
        var options = new PlacementCallOptions { Timeout = timeout, AttemptTimeout = attemptTimeout };
        var read = session.Admin.GetClusterStatusAsync(options, cancellationToken);
        if (HasOneAddress)
        {
            return (await read).Value;
        }

        // The client tries one address after another, so nodes that are cut off can use up the whole timeout.
        var fallback = AskAllIfSlowAsync(read, Consistency.Linearizable, cancellationToken);
        try
        {
            return (await read).Value;
        }
        catch (PlacementDriverException failure) when (IsOutage(failure))
        {
            if (await fallback is { } status)
            {
                return status;
            }

            throw;
        }
    }

    /// <summary>
    /// Asks all nodes if a read fails or is slow, early enough to end within the same timeout. Returns null if the read
    /// succeeds before that, or if no node answers.
    /// </summary>
    public async Task<GetClusterStatusResponse?> AskAllIfSlowAsync(
        Task read, Consistency consistency, CancellationToken cancellationToken)
    {
        var headStart = timeout - FallbackTimeout;
        await Task.WhenAny(read, Task.Delay(headStart, cancellationToken));
        return read.IsCompletedSuccessfully ? null : await AskAllAsync(consistency, cancellationToken);
    }

    // Asks all nodes at once, because any of them may hang. Returns null if no node answers.
    private async Task<GetClusterStatusResponse?> AskAllAsync(
        Consistency consistency, CancellationToken cancellationToken)
    {
        using var stopSource = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var reads = GlobalOptions.GetAddresses(session.ParseResult)
            .Select(address => TryAskNodeAsync(address, consistency, stopSource.Token))
            .ToArray();
        await foreach (var read in Task.WhenEach(reads))
        {
            if (await read is { } status && IsFromServingMajority(status))
            {
                await stopSource.CancelAsync();
                return status;
            }
        }

        var answers = await Task.WhenAll(reads);
        return answers.OfType<GetClusterStatusResponse>().MaxBy(GetRank);
    }

    private async Task<GetClusterStatusResponse?> TryAskNodeAsync(
        string address, Consistency consistency, CancellationToken cancellationToken)
    {
        await using var client = session.CreateNodeClient(address);
        try
        {
            var options = new PlacementCallOptions
            {
                Consistency = consistency,
                Timeout = FallbackTimeout,
                AttemptTimeout = FallbackTimeout,
            };
            return (await client.Admin.GetClusterStatusAsync(options, cancellationToken)).Value;
        }
        catch (PlacementDriverException)
        {
            return null;
        }
    }

    private static GetClusterStatusResponse ChooseBetter(
        GetClusterStatusResponse first, GetClusterStatusResponse? second) =>
        second is not null && GetRank(second).CompareTo(GetRank(first)) > 0 ? second : first;

    private static (bool IsServing, bool ReachesMajority, long AppliedIndex) GetRank(GetClusterStatusResponse status) =>
        (IsFromServingMajority(status), ReachesMajority(status), status.AppliedIndex);

    // A node that has just been cut off still names its leader, so that leader must have answered too.
    private static bool IsFromServingMajority(GetClusterStatusResponse status) =>
        ReachesMajority(status) && status.FindLeader()?.NodeId == status.LeaderNodeId;

    private static bool ReachesMajority(GetClusterStatusResponse status) =>
        status.GetAnsweringMembers().Count() > status.GetMembers().Length / 2;
}
