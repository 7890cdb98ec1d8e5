using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Members;

/// <summary>
/// Builds the member list on a node that has no list yet. Every initial member must either be empty too, or already
/// know this node by its current incarnation. Otherwise this node may have lost its data directory, and its vote could
/// undo writes that it acknowledged earlier. The node stays out of Raft until it has built the list or received it from
/// the leader.
/// </summary>
internal sealed class FirstStart(
    ReplicationOptions options, LocalPeer local, MemberList members, PeerHello hello, TimeProvider time, ILogger logger)
{
    private volatile string problem = "";

    /// <summary>What this node is waiting for before it can join, as a message for the operator.</summary>
    public string WaitingFor => problem is { Length: > 0 } found ? found : "the other initial members to answer";

    /// <summary>The problems found in the initial members' answers; empty before the first round.</summary>
    public string Problem => problem;

    /// <summary>
    /// Logs a warning if the configured initial members are ignored because the stored member list differs from them.
    /// </summary>
    public void WarnIfInitialMembersIgnored()
    {
        var known = string.Join(',', members.Current.Sorted.Select(member => new InitialMember(member.NodeId, member.Address)));
        if (members.Current.Version != MemberList.NoVersion && known != local.InitialMembers)
        {
            TransportLog.InitialMembersIgnored(logger, local.InitialMembers, known);
        }
    }

    /// <summary>
    /// Polls the initial members until this node has a member list, either from their answers or from the leader.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var lastLogged = long.MinValue;
        while (members.Current.Version == MemberList.NoVersion)
        {
            var answers = await Task.WhenAll(options.InitialMembers.Select(member => AskAsync(member, cancellationToken)));
            var waiting = answers.Where(answer => answer.Problem is not null).ToList();
            if (waiting.Count == 0)
            {
                var list = new MemberConfiguration(answers.Select(answer => answer.Identity!));
                if (await members.SaveInitialAsync(list, cancellationToken))
                {
                    TransportLog.FirstStartDone(logger, list.ToString());
                }

                return;
            }

            problem = string.Join("; ", waiting.Select(answer => answer.Problem));
            if (lastLogged == long.MinValue || time.GetElapsedTime(lastLogged) >= options.Timings.WaitingLogInterval)
            {
                lastLogged = time.GetTimestamp();
                TransportLog.FirstStartWaits(logger, local.InitialMembers, problem);
            }

            await Task.Delay(options.Timings.HelloRetryDelay, time, cancellationToken);
        }
    }

    /// <summary>
    /// Checks an initial member's answer. Returns why the member cannot be accepted, or null if it can.
    /// </summary>
    internal static string? FindProblem(InitialMember member, HelloResponse answer, LocalPeer local)
    {
        var other = answer.Receiver;

        // Each problem is shown after the words "waiting for".
        var name = $"node {member.NodeId} at {member.Address}, which";
        if (other is null || !Guid.TryParseExact(other.Incarnation, "N", out _))
        {
            return $"{name} does not identify itself";
        }

        if (other.ClusterNumber != local.ClusterNumber || other.NodeId != member.NodeId)
        {
            return $"{name} says that it is node {other.NodeId} of cluster {other.ClusterNumber}: correct -initial-members";
        }

        if (other.MinProtocol > LocalPeer.ProtocolVersion || other.MaxProtocol < LocalPeer.ProtocolVersion)
        {
            return $"{name} speaks protocol {other.MinProtocol} to {other.MaxProtocol}, but this node speaks {LocalPeer.ProtocolVersion}";
        }

        return answer.KnownIncarnations.Count > 0 ? FindMembershipProblem(name, answer, local) : FindInitialStateProblem(name, other, local);
    }

    private static string? FindMembershipProblem(string name, HelloResponse answer, LocalPeer local)
    {
        var self = local.Identity;
        if (!answer.KnownIncarnations.TryGetValue(self.NodeId, out var known))
        {
            return $"{name} belongs to a cluster that does not include this node (members: {FormatMemberIds(answer)})";
        }

        if (known == self.Incarnation.ToString("N"))
        {
            // A member that knows this node must also agree on the other members. Otherwise two different initial lists
            // could each form a majority.
            return local.InitialIds.SetEquals(answer.KnownIncarnations.Keys) ? null
                : $"{name} belongs to a cluster with the members {FormatMemberIds(answer)}, but this node's -initial-members lists {string.Join(", ", local.InitialIds)}";
        }

        return $"{name} knows this node as {known}, but this data directory is new and has incarnation {self.Incarnation:N}" +
              $"{(local.Neighbours.Length > 0 ? $". It is next to {local.Neighbours}: check whether volumes were swapped" : "")}. Restore the " +
              $"old directory, or readmit node {self.NodeId} with incarnation {self.Incarnation:N}";
    }

    private static string FormatMemberIds(HelloResponse answer) => string.Join(", ", answer.KnownIncarnations.Keys.Order());

    private static string? FindInitialStateProblem(string name, NodeIdentity other, LocalPeer local)
    {
        if (!other.Empty)
        {
            return $"{name} holds log entries of a cluster that it is not a member of";
        }

        return other.InitialMembers == local.InitialMembers ? null
            : $"{name} was started with -initial-members {other.InitialMembers}, but this node was started with {local.InitialMembers}";
    }

    private async Task<FirstStartAnswer> AskAsync(InitialMember member, CancellationToken cancellationToken)
    {
        if (member.NodeId == local.Identity.NodeId)
        {
            return new FirstStartAnswer(local.Identity, Problem: null);
        }

        try
        {
            var answer = await hello.AskAsync(member.NodeId, member.Address, isEmpty: true, cancellationToken);
            return FindProblem(member, answer, local) is { } problem
                ? new FirstStartAnswer(Identity: null, problem)
                : new FirstStartAnswer(new PeerIdentity(member.NodeId, Guid.Parse(answer.Receiver.Incarnation), member.Address), Problem: null);
        }
        catch (RpcException e)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return new FirstStartAnswer(Identity: null, $"node {member.NodeId} at {member.Address}, {UnsentCall.FindMisconfiguration(e) ?? $"which does not answer ({e.StatusCode})"}");
        }
    }
}
