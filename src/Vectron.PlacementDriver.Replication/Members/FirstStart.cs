using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Members;

/// <summary>
/// Builds the member list on a node that has no list yet. Every initial member must either have no data yet, or
/// already know this node by its current incarnation (the random id of its data directory). If a member meets
/// neither condition, this node may have lost its data directory. Its vote could then undo writes that it acknowledged
/// earlier. The node does not take part in Raft until it has built the list or received it from the leader.
/// </summary>
internal sealed class FirstStart(
    ReplicationOptions options, LocalPeer local, MemberListStore members, PeerHelloClient hello, TimeProvider time, ILogger logger)
{
    // What the latest unsuccessful round of RunAsync found. Each problem is phrased to follow the words "waiting for".
    private volatile string latestProblems = "";

    /// <summary>The problems found in the initial members' responses; empty before the first round.</summary>
    public string Problem => latestProblems is { Length: > 0 } problems ? $"waiting for {problems}" : "";

    /// <summary>Why this node cannot join yet, as a message for the operator. It is never empty.</summary>
    public string WaitReason =>
        Problem is { Length: > 0 } problem ? problem : "waiting for the other initial members to answer";

    private bool HasMemberList => members.Current.Version != MemberListStore.NoVersion;

    /// <summary>
    /// Logs a warning if the configured initial members are ignored because the stored member list differs from them.
    /// </summary>
    public void WarnIfInitialMembersIgnored()
    {
        var storedMembers = members.Current.SortedMembers
            .Select(member => new InitialMember(member.NodeId, member.Address));
        var storedText = string.Join(',', storedMembers);
        if (HasMemberList && storedText != local.InitialMembers)
        {
            TransportLog.InitialMembersIgnored(logger, local.InitialMembers, storedText);
        }
    }

    /// <summary>
    /// Polls the initial members until this node has a member list, either from their responses or from the leader.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var startTimestamp = time.GetTimestamp();
        long? lastLogTimestamp = null;
        while (!HasMemberList)
        {
            var queries = options.InitialMembers.Select(member => QueryMemberAsync(member, cancellationToken));
            var results = await Task.WhenAll(queries);
            var problems = results.Select(result => result.Problem).Where(problem => problem is not null).ToList();
            if (problems.Count == 0)
            {
                await SaveMemberListAsync(results, cancellationToken);
                return;
            }

            latestProblems = string.Join("; ", problems) + local.ListenerHint;
            if (IsLogMessageDue(lastLogTimestamp))
            {
                lastLogTimestamp = time.GetTimestamp();
                TransportLog.FirstStartWaits(logger, local.InitialMembers, latestProblems);
            }

            await Task.Delay(hello.GetRetryDelay(startTimestamp), time, cancellationToken);
        }
    }

    /// <summary>
    /// Checks an initial member's response. Returns why the member cannot be accepted, or null if it can.
    /// </summary>
    internal static string? FindProblem(InitialMember member, HelloResponse response, LocalPeer local)
    {
        var other = response.Receiver;

        // Each problem is shown after the words "waiting for".
        var messagePrefix = $"node {member.NodeId} at {member.Address}, which";
        if (other is null || !PeerIdentity.IsValidIncarnation(other.Incarnation))
        {
            return $"{messagePrefix} does not identify itself";
        }

        if (other.ClusterNumber != local.ClusterNumber || other.NodeId != member.NodeId)
        {
            return $"{messagePrefix} says that it is node {other.NodeId} of cluster {other.ClusterNumber}: fix the -initial-members option";
        }

        if (other.MinProtocol > LocalPeer.ProtocolVersion || other.MaxProtocol < LocalPeer.ProtocolVersion)
        {
            return $"{messagePrefix} supports protocol versions {other.MinProtocol} to {other.MaxProtocol}, but this node uses version {LocalPeer.ProtocolVersion}";
        }

        var otherHasMemberList = response.KnownIncarnations.Count > 0;
        return otherHasMemberList
            ? FindMembershipProblem(messagePrefix, response, local)
            : FindInitialStateProblem(messagePrefix, other, local);
    }

    private static string? FindMembershipProblem(string messagePrefix, HelloResponse response, LocalPeer local)
    {
        var self = local.Identity;
        if (!response.KnownIncarnations.TryGetValue(self.NodeId, out var knownIncarnation))
        {
            return $"{messagePrefix} belongs to a cluster that does not include this node (members: {FormatMemberIds(response)})";
        }

        if (knownIncarnation != self.Incarnation.ToString("N"))
        {
            return $"{messagePrefix} expects this node to have incarnation {knownIncarnation}, "
                + $"but this data directory is new and has incarnation {self.Incarnation:N}"
                + GetSwappedVolumesHint(local)
                + $". Restore the old directory, or readmit node {self.NodeId} with incarnation {self.Incarnation:N}";
        }

        // A member that knows this node must also agree on the other members. Otherwise two different initial lists
        // could each form a majority.
        if (!local.InitialMemberIds.SetEquals(response.KnownIncarnations.Keys))
        {
            var initialIds = string.Join(", ", local.InitialMemberIds);
            return $"{messagePrefix} belongs to a cluster with the members {FormatMemberIds(response)}, "
                + $"but this node's -initial-members lists {initialIds}";
        }

        return null;
    }

    private static string GetSwappedVolumesHint(LocalPeer local) => local.UnusedSiblingDirectories.Length > 0
        ? $". Its parent folder also contains {local.UnusedSiblingDirectories}: check whether volumes were swapped"
        : "";

    private static string FormatMemberIds(HelloResponse response) => string.Join(", ", response.KnownIncarnations.Keys.Order());

    private static string? FindInitialStateProblem(string messagePrefix, NodeIdentity other, LocalPeer local)
    {
        if (!other.Empty)
        {
            return $"{messagePrefix} holds log entries of a cluster that it is not a member of";
        }

        if (other.InitialMembers != local.InitialMembers)
        {
            return $"{messagePrefix} was started with -initial-members {other.InitialMembers}, "
                + $"but this node was started with {local.InitialMembers}";
        }

        return null;
    }

    private async Task<InitialMemberResult> QueryMemberAsync(InitialMember member, CancellationToken cancellationToken)
    {
        if (member.NodeId == local.Identity.NodeId)
        {
            return new InitialMemberResult(local.Identity, Problem: null);
        }

        try
        {
            var response = await hello.SendHelloAsync(member.NodeId, member.Address, isEmpty: true, cancellationToken);
            if (FindProblem(member, response, local) is { } problem)
            {
                return new InitialMemberResult(Identity: null, problem);
            }

            var incarnation = Guid.Parse(response.Receiver.Incarnation);
            var identity = new PeerIdentity(member.NodeId, incarnation, member.Address);
            return new InitialMemberResult(identity, Problem: null);
        }
        catch (RpcException e)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var cause = PeerCallFailure.FindMisconfiguration(e) ?? $"which does not answer ({e.StatusCode})";
            return new InitialMemberResult(Identity: null, $"node {member.NodeId} at {member.Address}, {cause}");
        }
    }

    private async Task SaveMemberListAsync(InitialMemberResult[] results, CancellationToken cancellationToken)
    {
        // The list is not saved if the leader has sent its own list in the meantime.
        var list = new MemberConfiguration(results.Select(result => result.Identity!));
        var wasSaved = await members.SaveInitialAsync(list, cancellationToken);
        if (wasSaved)
        {
            TransportLog.FirstStartDone(logger, list.ToString());
        }
    }

    private bool IsLogMessageDue(long? lastLogTimestamp) =>
        lastLogTimestamp is null || time.GetElapsedTime(lastLogTimestamp.Value) >= options.Timings.WaitingLogInterval;
}
