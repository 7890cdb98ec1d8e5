using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Cli.Commands;

/// <summary>
/// Chooses the node whose status describes the cluster. To a node that is cut off, the healthy majority seems to be
/// down, so its status is used only if no other address gives a better one. A node that was removed may never learn
/// of that, so the list of members of a node that is behind is compared with that of a member that is not.
/// </summary>
internal sealed class StatusReader(Session session, TimeSpan timeout)
{
    /// <summary>The time for one node's answer. It is longer than a node waits for unresponsive members.</summary>
    public static readonly TimeSpan TimeoutPerNode = TimeSpan.FromSeconds(2);

    private TimeSpan FallbackTimeout => timeout < TimeoutPerNode ? timeout : TimeoutPerNode;

    private ImmutableArray<string> Addresses => GlobalOptions.GetAddresses(session.ParseResult);

    private bool HasOneAddress => Addresses.Length == 1;

    /// <summary>Whether a read failed because no node could serve it in time.</summary>
    public static bool IsOutage(PlacementDriverException failure) =>
        failure.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded;

    /// <summary>Reads the status without waiting for a leader. It may be outdated.</summary>
    public async Task<GetClusterStatusResponse> ReadLocalAsync(CancellationToken cancellationToken) =>
        await CorrectMembersAsync(await ReadGivenNodesAsync(cancellationToken), cancellationToken);

    /// <summary>Like <see cref="ReadLocalAsync"/>, but warns if the list of members may be out of date.</summary>
    public async Task<GetClusterStatusResponse> ReadMembersAsync(CancellationToken cancellationToken)
    {
        var status = await ReadGivenNodesAsync(cancellationToken);
        var reference = await FindBestInformedAsync(status, cancellationToken);
        if (IsUpToDate(reference))
        {
            return ChooseByMembers(status, reference);
        }

        // The members' own addresses may be out of reach, as behind a forwarded port. But only a member can serve a
        // linearizable read.
        if (IsFromServingMajority(status)
            && await AskAllAsync(Addresses, Consistency.Linearizable, cancellationToken) is { } confirmed)
        {
            return confirmed;
        }

        status = ChooseByMembers(status, reference);
        var cause = status.LeaderNodeId == 0 ? "knows no leader" : "gets no confirmation from its leader";
        CommandOutput.WriteNote(
            $"warning: node {status.AnsweringNodeId} {cause}, so its list of members may be out of date");
        return status;
    }

    /// <summary>Returns a local status, or that of a better informed member if its list of members differs.</summary>
    public async Task<GetClusterStatusResponse> CorrectMembersAsync(
        GetClusterStatusResponse status, CancellationToken cancellationToken) =>
        ChooseByMembers(status, await FindBestInformedAsync(status, cancellationToken));

    /// <summary>Reads the local status of the best node on the command line, which may have been removed.</summary>
    public async Task<GetClusterStatusResponse> ReadGivenNodesAsync(CancellationToken cancellationToken)
    {
        var options = new PlacementCallOptions { Consistency = Consistency.Local, Timeout = timeout };
        var status = (await session.Admin.GetClusterStatusAsync(options, cancellationToken)).Value;
        if (IsUpToDate(status) || HasOneAddress)
        {
            return status;
        }

        return ChooseBetter(status, await AskAllAsync(Addresses, Consistency.Local, cancellationToken));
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
        return read.IsCompletedSuccessfully ? null : await AskAllAsync(Addresses, consistency, cancellationToken);
    }

    private async Task<GetClusterStatusResponse> FindBestInformedAsync(
        GetClusterStatusResponse status, CancellationToken cancellationToken)
    {
        if (IsUpToDate(status))
        {
            return status;
        }

        // Members that did not answer the node are left out, so that an outage makes no command slower.
        var addresses = status.GetAnsweringMembers()
            .Where(member => member.NodeId != status.AnsweringNodeId && member.GrpcAddress.Length > 0)
            .Select(member => member.GrpcAddress);
        var answer = await AskAllAsync(addresses, Consistency.Local, cancellationToken);

        // From this machine, an address such as localhost:6002 may lead to another cluster.
        return answer?.ClusterUid == status.ClusterUid ? ChooseBetter(status, answer) : status;
    }

    // Asks all nodes at once, because any of them may hang. Returns null if no node answers.
    private async Task<GetClusterStatusResponse?> AskAllAsync(
        IEnumerable<string> addresses, Consistency consistency, CancellationToken cancellationToken)
    {
        using var stopSource = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var reads = addresses.Select(address => TryAskNodeAsync(address, consistency, stopSource.Token)).ToArray();
        await foreach (var read in Task.WhenEach(reads))
        {
            if (await read is { } status && IsUpToDate(status))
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

    // While both agree on the members, the operator gets the view of the node that was asked.
    private static GetClusterStatusResponse ChooseByMembers(
        GetClusterStatusResponse asked, GetClusterStatusResponse reference) =>
        ListMembers(asked).SequenceEqual(ListMembers(reference)) ? asked : reference;

    private static IEnumerable<(ulong, string, string)> ListMembers(GetClusterStatusResponse status) =>
        status.GetMembers().Select(member => (member.NodeId, member.Incarnation, member.GrpcAddress));

    private static (bool IsUpToDate, bool IsServing, bool ReachesMajority, long AppliedIndex) GetRank(
        GetClusterStatusResponse status) =>
        (IsUpToDate(status), IsFromServingMajority(status), ReachesMajority(status), status.AppliedIndex);

    // A node that has just been removed still names the leader, and all members answer it. But it lacks the log entry
    // of its removal, or no longer lists itself.
    private static bool IsUpToDate(GetClusterStatusResponse status)
    {
        var self = status.GetAnsweringMembers().FirstOrDefault(member => member.NodeId == status.AnsweringNodeId);
        if (self is null || !IsFromServingMajority(status))
        {
            return false;
        }

        return self.NodeId == status.LeaderNodeId || status.GetLag(self) == 0;
    }

    // A node that has just been cut off still names its leader, so that leader must have answered too.
    private static bool IsFromServingMajority(GetClusterStatusResponse status) =>
        ReachesMajority(status) && status.FindLeader()?.NodeId == status.LeaderNodeId;

    private static bool ReachesMajority(GetClusterStatusResponse status) =>
        status.GetAnsweringMembers().Count() > status.GetMembers().Length / 2;
}
