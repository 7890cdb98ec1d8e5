using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Members;

/// <summary>
/// Validates an operator's request to add, remove or readmit a member, and refuses changes that would lose the quorum.
/// It runs on the leader and makes all checks before changing anything. <see cref="MembershipChanges"/> carries out the
/// change.
/// </summary>
public sealed class MemberAdministration
{
    private readonly RaftNode node;
    private readonly MemberSurvey survey;
    private readonly ImmutableArray<InitialMember> initialMembers;
    private readonly Func<int> featureLevel;

    internal MemberAdministration(
        RaftNode node, MemberSurvey survey, ImmutableArray<InitialMember> initialMembers, Func<int> featureLevel)
    {
        this.node = node;
        this.survey = survey;
        this.initialMembers = initialMembers;
        this.featureLevel = featureLevel;
    }

    private static MemberChangeResult NotLeader { get; } = new(
        MemberChangeOutcome.NotLeader, "this node is not the leader or cannot reach a majority: retry on the leader");

    private MemberConfiguration Current => node.Local.Members;

    /// <summary>Adds a node. It must be running with an empty data directory, and catches up before it votes.</summary>
    /// <param name="nodeId">The node.</param>
    /// <param name="raftAddress">Where other nodes reach it, host:port.</param>
    /// <param name="dryRun">Runs only the checks and changes nothing.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    public async Task<MemberChangeResult> AddAsync(ulong nodeId, string raftAddress, bool dryRun, CancellationToken cancellationToken)
    {
        if (!PeerAddress.TryParse(raftAddress, out var address))
        {
            return Refuse($"'{raftAddress}' is not an address");
        }

        if (!node.IsLeader)
        {
            return NotLeader;
        }

        if (Current.Find(nodeId) is { } existing)
        {
            return existing.Address.Equals(address)
                ? new(MemberChangeOutcome.Done, $"{existing} is already a member; if it lost its data directory, readmit it")
                : Refuse($"{existing} is a member under another address: remove it first");
        }

        var (identity, obstacle) = await AskAsync(nodeId, address, cancellationToken);
        obstacle ??= FindObstacle(nodeId, address, identity);
        if (obstacle is not null)
        {
            return obstacle;
        }

        var member = new PeerIdentity(nodeId, Guid.ParseExact(identity!.Incarnation, "N"), address);
        if (await node.ProveLeadershipAsync(witness: default, cancellationToken) is null)
        {
            return NotLeader;
        }

        if (FindSizeProblem(Current.Count) is { } problem)
        {
            return Refuse(problem);
        }

        return dryRun
            ? new(MemberChangeOutcome.Done, $"{member} would be a member once it is up to date")
            : Describe(await node.Membership.AddAsync(member, cancellationToken), member, shouldBeMember: true, "is a member");
    }

    /// <summary>Removes a node; refused when the remaining nodes would have no majority.</summary>
    /// <param name="nodeId">The node; it may be down.</param>
    /// <param name="dryRun">Runs only the checks and changes nothing.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    public async Task<MemberChangeResult> RemoveAsync(ulong nodeId, bool dryRun, CancellationToken cancellationToken)
    {
        if (!node.IsLeader)
        {
            return NotLeader;
        }

        if (Current.Find(nodeId) is not { } member)
        {
            return new(MemberChangeOutcome.UnknownNode, $"node {nodeId} is not a member: {Current}");
        }

        if (member.MemberId == node.Local.Identity.MemberId)
        {
            return Refuse($"node {nodeId} is the leader: transfer leadership first");
        }

        var remaining = (await survey.AskAllAsync(cancellationToken)).Where(report => report.NodeId != nodeId).ToArray();
        var serving = remaining.Count(report => report.Status is { WaitingFor: "" });
        if (serving < (remaining.Length / 2) + 1)
        {
            return Refuse(
                $"without node {nodeId}, only {serving} of {remaining.Length} members would serve, which is not a majority: "
                + "bring the others back or add a node, then retry");
        }

        return dryRun
            ? new(MemberChangeOutcome.Done, $"{member} would no longer be a member; {serving} of the {remaining.Length} other members are serving")
            : Describe(await node.Membership.RemoveAsync(nodeId, cancellationToken), member, shouldBeMember: false, "is no longer a member: stop it");
    }

    /// <summary>
    /// Readmits a node that lost its data directory by removing the old incarnation and adding the new incarnation. No
    /// other node may fail until that is done. It is safe to retry, even after a cancellation.
    /// </summary>
    /// <param name="nodeId">The node.</param>
    /// <param name="incarnation">The incarnation of its new directory; the node must be running with it.</param>
    /// <param name="dryRun">Runs only the checks and changes nothing.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    public async Task<MemberChangeResult> ReadmitAsync(ulong nodeId, Guid incarnation, bool dryRun, CancellationToken cancellationToken)
    {
        if (!node.IsLeader)
        {
            return NotLeader;
        }

        var known = Current.Find(nodeId);
        if (known?.Incarnation == incarnation)
        {
            return new(MemberChangeOutcome.Done, $"node {nodeId} is a member with incarnation {incarnation:N}");
        }

        if ((known?.Address ?? initialMembers.FirstOrDefault(member => member.NodeId == nodeId)?.Address) is not { } address)
        {
            return new(MemberChangeOutcome.UnknownNode, $"node {nodeId} is not a member: {Current}");
        }

        var member = new PeerIdentity(nodeId, incarnation, address);
        var (identity, obstacle) = await AskAsync(nodeId, address, cancellationToken);
        obstacle ??= FindObstacle(member, identity);
        if (obstacle is not null)
        {
            return obstacle;
        }

        // If no majority can be reached now, the change could not be committed either.
        return await node.ProveLeadershipAsync(witness: default, cancellationToken) is null ? NotLeader
            : dryRun ? new(MemberChangeOutcome.Done, $"{member} would be a member again once it is up to date")
            : Describe(await node.Membership.ReadmitAsync(member, cancellationToken), member, shouldBeMember: true, "is a member again");
    }

    private static MemberChangeResult Refuse(string reason) => new(MemberChangeOutcome.Refused, reason);

    // Nodes at feature level 1 refuse to start with five initial members.
    private string? FindSizeProblem(int count) => count switch
    {
        >= MembershipChanges.MaxClusterSize => $"there are {count} members: a cluster may have at most five, plus one while a node is being replaced",
        > 3 when featureLevel() < FeatureLevels.FiveNodes =>
            $"there are {count} members, and feature level {featureLevel()} allows no more: upgrade every node first",
        _ => null,
    };

    private MemberChangeResult Describe(MemberChangeOutcome outcome, PeerIdentity member, bool shouldBeMember, string successMessage) => outcome switch
    {
        // Check the list too. If leadership changed midway, the awaited index may hold another leader's entry.
        MemberChangeOutcome.Done when (Current.Find(member.NodeId)?.Incarnation == member.Incarnation) == shouldBeMember =>
            new(outcome, $"{member} {successMessage}"),
        MemberChangeOutcome.Done or MemberChangeOutcome.NotLeader => NotLeader,
        MemberChangeOutcome.Unreachable => new(outcome, $"{member} could not be brought up to date: check that it is running, then retry"),
        MemberChangeOutcome.UnknownNode => new(outcome, $"node {member.NodeId} is not a member"),
        _ => Refuse($"{member} cannot be {(shouldBeMember ? "added to" : "removed from")} the current members: {Current}"),
    };

    // The node may still be starting, so retry for a few seconds.
    private async Task<(NodeIdentity? Found, MemberChangeResult? Obstacle)> AskAsync(
        ulong nodeId, PeerAddress address, CancellationToken cancellationToken)
    {
        try
        {
            return ((await node.Hello.AskWithRetriesAsync(nodeId, address, cancellationToken)).Receiver, null);
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return (null, new MemberChangeResult(
                MemberChangeOutcome.Unreachable,
                UnsentCall.FindMisconfiguration(failure) is { } misconfiguration
                    ? $"node {nodeId} at {address} cannot be reached: {misconfiguration}"
                    : $"nothing answers at {address} ({failure.StatusCode}): start node {nodeId} there, then retry"));
        }
    }

    private MemberChangeResult? FindObstacle(ulong nodeId, PeerAddress address, NodeIdentity? identity) =>
        identity is null || identity.NodeId != nodeId || identity.ClusterNumber != node.Local.ClusterNumber
            ? Refuse($"the node at {address} is node {identity?.NodeId} of cluster {identity?.ClusterNumber}: correct -node-id or -cluster-id")
        : !identity.Empty && identity.ClusterUid != node.Local.ClusterUid
            ? Refuse($"node {nodeId} at {address} holds the data of another cluster: give it an empty -data-dir")
        : PeerHello.FindFeatureLevelProblem(identity, featureLevel()) is { } problem ? Refuse(problem)
        : !Guid.TryParseExact(identity.Incarnation, "N", out _) ? Refuse($"node {nodeId} at {address} has no incarnation")
        : null;

    private MemberChangeResult? FindObstacle(PeerIdentity member, NodeIdentity? identity)
    {
        var local = node.Local;
        return identity is null || identity.NodeId != member.NodeId || identity.ClusterNumber != local.ClusterNumber
            || (identity.ClusterUid.Length > 0 && identity.ClusterUid != local.ClusterUid)
                ? Refuse($"the node at {member.Address} is not node {member.NodeId} of this cluster: correct its settings")
            : identity.Incarnation != member.Incarnation.ToString("N")
                ? Refuse($"node {member.NodeId} at {member.Address} runs with incarnation {identity.Incarnation}: readmit that incarnation if it is the right one")
            : PeerHello.FindFeatureLevelProblem(identity, featureLevel()) is { } problem ? Refuse(problem)
            : null;
    }
}
