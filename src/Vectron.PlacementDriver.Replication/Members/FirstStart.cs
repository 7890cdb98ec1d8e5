using System.Collections.Immutable;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Diagnostics;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Members;

/// <summary>
/// Builds the member list on a node that has no list yet, by asking every initial member. The node does not take part
/// in Raft until it has built the list or received it from the leader.
/// </summary>
internal sealed class FirstStart(
    ReplicationOptions options, LocalPeer local, MemberListStore members, PeerHelloClient hello, TimeProvider time, ILogger logger)
{
    // RunAsync sets this after each unsuccessful round, and other threads read it.
    private volatile string latestProblem = "";

    /// <summary>
    /// What the latest round found, such as "waiting for node 2 at pd2:7001, which does not identify itself". Empty
    /// until a round has failed.
    /// </summary>
    public string Problem => latestProblem;

    /// <summary>The <see cref="Problem"/>, or a general message while none is known.</summary>
    public string WaitReason =>
        Problem is { Length: > 0 } problem ? problem : "waiting for the other initial members to answer";

    /// <summary>The highest level of each initial member. Empty unless this run has heard from all of them.</summary>
    public ImmutableArray<int> ReportedLevels { get; private set; } = [];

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
        var throttle = new LogThrottle(options.Timings.WaitingLogInterval, time);
        while (!HasMemberList)
        {
            var queries = options.InitialMembers.Select(member => QueryMemberAsync(member, cancellationToken));
            var results = await Task.WhenAll(queries);
            var problems = results.Select(result => result.Problem).Where(problem => problem is not null).ToList();
            if (problems.Count == 0)
            {
                ReportedLevels = [.. results.Select(result => result.MaxFeatureLevel)];
                await SaveMemberListAsync(results, cancellationToken);
                return;
            }

            var awaitedMembers = string.Join("; ", problems) + local.ListenerHint;
            latestProblem = $"waiting for {awaitedMembers}";
            if (throttle.TryReserveLine())
            {
                TransportLog.FirstStartWaits(logger, local.InitialMembers, awaitedMembers);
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
            ? FindProblemWithExistingCluster(messagePrefix, response, local)
            : FindProblemWithNewNode(messagePrefix, other, local);
    }

    // The other node's member list must already include this node.
    private static string? FindProblemWithExistingCluster(string messagePrefix, HelloResponse response, LocalPeer local)
    {
        var self = local.Identity;
        if (!response.KnownIncarnations.TryGetValue(self.NodeId, out var knownIncarnation))
        {
            return $"{messagePrefix} belongs to a cluster that does not include this node (members: {FormatMemberIds(response)})";
        }

        // Under another incarnation, this node may have acknowledged writes that it has lost with its data directory.
        // Its vote could undo those writes.
        if (knownIncarnation != self.Incarnation.ToString("N"))
        {
            return $"{messagePrefix} expects this node to have incarnation {knownIncarnation}, "
                + $"but this data directory is new and has incarnation {self.Incarnation:N}"
                + GetSwappedVolumesHint(local)
                + $". Restore the old directory, or readmit node {self.NodeId} with incarnation {self.Incarnation:N}"
                + ", which needs a leader";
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

    // The other node has no member list either. It must have no data, and the same initial members as this node.
    private static string? FindProblemWithNewNode(string messagePrefix, NodeIdentity other, LocalPeer local)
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
            return new InitialMemberResult(local.Identity, Problem: null, options.MaxFeatureLevel);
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
            return new InitialMemberResult(identity, Problem: null, (int)response.Receiver.MaxFeatureLevel);
        }
        catch (RpcException e)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var cause = PeerCallFailure.FindMisconfiguration(e)
                ?? $"which does not answer ({PeerCallFailure.Summarize(e)})";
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
}
