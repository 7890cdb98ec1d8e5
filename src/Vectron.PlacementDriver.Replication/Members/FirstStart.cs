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
    private volatile string problem = "";

    /// <summary>Why this node cannot join yet, as a message for the operator.</summary>
    public string WaitReason => Problem is { Length: > 0 } found ? found : "waiting for the other initial members to answer";

    /// <summary>The problems found in the initial members' responses; empty before the first round.</summary>
    public string Problem => problem is { Length: > 0 } found ? $"waiting for {found}" : "";

    /// <summary>
    /// Logs a warning if the configured initial members are ignored because the stored member list differs from them.
    /// </summary>
    public void WarnIfInitialMembersIgnored()
    {
        var storedMembers = string.Join(',', members.Current.SortedMembers.Select(member => new InitialMember(member.NodeId, member.Address)));
        if (members.Current.Version != MemberListStore.NoVersion && storedMembers != local.InitialMembers)
        {
            TransportLog.InitialMembersIgnored(logger, local.InitialMembers, storedMembers);
        }
    }

    /// <summary>
    /// Polls the initial members until this node has a member list, either from their responses or from the leader.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var startTimestamp = time.GetTimestamp();
        var lastLogTimestamp = long.MinValue;
        while (members.Current.Version == MemberListStore.NoVersion)
        {
            var responses = await Task.WhenAll(options.InitialMembers.Select(member => QueryMemberAsync(member, cancellationToken)));
            var notReady = responses.Where(response => response.Problem is not null).ToList();
            if (notReady.Count == 0)
            {
                var list = new MemberConfiguration(responses.Select(response => response.Identity!));
                if (await members.SaveInitialAsync(list, cancellationToken))
                {
                    TransportLog.FirstStartDone(logger, list.ToString());
                }

                return;
            }

            problem = string.Join("; ", notReady.Select(response => response.Problem)) + local.ListenerHint;
            var isFirstRound = lastLogTimestamp == long.MinValue;
            if (isFirstRound || time.GetElapsedTime(lastLogTimestamp) >= options.Timings.WaitingLogInterval)
            {
                lastLogTimestamp = time.GetTimestamp();
                TransportLog.FirstStartWaits(logger, local.InitialMembers, problem);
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
        if (other is null || !Guid.TryParseExact(other.Incarnation, "N", out _))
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

        var hasMemberList = response.KnownIncarnations.Count > 0;
        return hasMemberList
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

        if (knownIncarnation == self.Incarnation.ToString("N"))
        {
            // A member that knows this node must also agree on the other members. Otherwise two different initial lists
            // could each form a majority.
            return local.InitialMemberIds.SetEquals(response.KnownIncarnations.Keys) ? null
                : $"{messagePrefix} belongs to a cluster with the members {FormatMemberIds(response)}, but this node's -initial-members lists {string.Join(", ", local.InitialMemberIds)}";
        }

        return $"{messagePrefix} expects this node to have incarnation {knownIncarnation}, but this data directory is new and has incarnation {self.Incarnation:N}" +
              $"{(local.UnusedSiblingDirectories.Length > 0 ? $". Its parent folder also contains {local.UnusedSiblingDirectories}: check whether volumes were swapped" : "")}. Restore the " +
              $"old directory, or readmit node {self.NodeId} with incarnation {self.Incarnation:N}";
    }

    private static string FormatMemberIds(HelloResponse response) => string.Join(", ", response.KnownIncarnations.Keys.Order());

    private static string? FindInitialStateProblem(string messagePrefix, NodeIdentity other, LocalPeer local)
    {
        if (!other.Empty)
        {
            return $"{messagePrefix} holds log entries of a cluster that it is not a member of";
        }

        return other.InitialMembers == local.InitialMembers ? null
            : $"{messagePrefix} was started with -initial-members {other.InitialMembers}, but this node was started with {local.InitialMembers}";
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
            return FindProblem(member, response, local) is { } problem
                ? new InitialMemberResult(Identity: null, problem)
                : new InitialMemberResult(new PeerIdentity(member.NodeId, Guid.Parse(response.Receiver.Incarnation), member.Address), Problem: null);
        }
        catch (RpcException e)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return new InitialMemberResult(Identity: null, $"node {member.NodeId} at {member.Address}, {PeerCallFailure.FindMisconfiguration(e) ?? $"which does not answer ({e.StatusCode})"}");
        }
    }
}
