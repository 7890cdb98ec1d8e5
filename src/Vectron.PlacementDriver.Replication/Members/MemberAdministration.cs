using System.Collections.Immutable;
using Grpc.Core;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Members;

/// <summary>
/// Validates an operator's request to add, remove or readmit a member or to transfer leadership, and refuses changes
/// that would lose the quorum. It runs on the leader and makes all checks before changing anything.
/// <see cref="MembershipChanges"/> carries out a change of the members.
/// </summary>
public sealed class MemberAdministration
{
    // The limit below FeatureLevels.FiveNodes: three members, plus one while a node is being replaced.
    private const int MaxMembersAtFirstLevel = 4;

    private readonly RaftNode node;
    private readonly MemberSurvey survey;
    private readonly ImmutableArray<InitialMember> initialMembers;
    private readonly Func<int> getFeatureLevel;

    internal MemberAdministration(
        RaftNode node, MemberSurvey survey, ImmutableArray<InitialMember> initialMembers, Func<int> getFeatureLevel)
    {
        this.node = node;
        this.survey = survey;
        this.initialMembers = initialMembers;
        this.getFeatureLevel = getFeatureLevel;
    }

    private static MemberChangeResult NotLeaderResult { get; } = new(
        MemberChangeOutcome.NotLeader, "this node is not the leader or cannot reach a majority: retry on the leader");

    private MemberConfiguration CurrentMembers => node.Local.Members;

    /// <summary>Adds a node, which must be running with an empty data directory. It catches up before it votes.</summary>
    /// <param name="nodeId">The node.</param>
    /// <param name="raftAddress">The host:port at which other nodes reach the new node.</param>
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
            return NotLeaderResult;
        }

        if (CurrentMembers.Find(nodeId) is { } existing)
        {
            return existing.Address.Equals(address)
                ? new(MemberChangeOutcome.Done, $"{existing} is already a member; if it lost its data directory, readmit it")
                : Refuse($"{existing} is a member under another address: remove it first");
        }

        var (identity, errorResult) = await QueryIdentityAsync(nodeId, address, cancellationToken);
        errorResult ??= FindAdditionRejection(nodeId, address, identity);
        if (errorResult is not null)
        {
            return errorResult;
        }

        var member = new PeerIdentity(nodeId, Guid.ParseExact(identity!.Incarnation, "N"), address);
        if (await node.ProveLeadershipAsync(witness: default, cancellationToken) is null)
        {
            return NotLeaderResult;
        }

        if (FindSizeProblem(CurrentMembers.Count) is { } problem)
        {
            return Refuse(problem);
        }

        return dryRun
            ? new(MemberChangeOutcome.Done, $"{member} would be a member once it is up to date")
            : ToResult(await node.Membership.AddAsync(member, cancellationToken), member, shouldBeMember: true, "is a member");
    }

    /// <summary>Removes a node; refused when the remaining nodes would have no majority.</summary>
    /// <param name="nodeId">The node; it may be down.</param>
    /// <param name="dryRun">Runs only the checks and changes nothing.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    public async Task<MemberChangeResult> RemoveAsync(ulong nodeId, bool dryRun, CancellationToken cancellationToken)
    {
        if (!node.IsLeader)
        {
            return NotLeaderResult;
        }

        if (CurrentMembers.Find(nodeId) is not { } member)
        {
            return new(MemberChangeOutcome.UnknownNode, $"node {nodeId} is not a member; the members are {CurrentMembers}");
        }

        if (member.MemberId == node.Local.Identity.MemberId)
        {
            return Refuse($"node {nodeId} is the leader: transfer leadership first");
        }

        var remaining = (await survey.QueryAllAsync(cancellationToken)).Where(report => report.NodeId != nodeId).ToArray();

        // A member serves if it has answered and reports nothing that it is waiting for.
        var servingCount = remaining.Count(report => report.Status is { WaitingFor: "" });
        if (servingCount < (remaining.Length / 2) + 1)
        {
            return Refuse(
                $"without node {nodeId}, only {servingCount} of {remaining.Length} members would serve, which is not a majority: "
                + "bring the others back or add a node, then retry");
        }

        return dryRun
            ? new(MemberChangeOutcome.Done, $"{member} would no longer be a member; other members serving: {servingCount} of {remaining.Length}")
            : ToResult(await node.Membership.RemoveAsync(nodeId, cancellationToken), member, shouldBeMember: false, "is no longer a member: stop it");
    }

    /// <summary>
    /// Readmits a node that lost its data directory. This takes two steps: the old incarnation is removed, and then the
    /// new one is added. All other nodes must stay up until both steps are done. The call is safe to retry, even after
    /// a cancellation.
    /// </summary>
    /// <param name="nodeId">The node.</param>
    /// <param name="incarnation">The incarnation of its new directory; the node must be running with it.</param>
    /// <param name="dryRun">Runs only the checks and changes nothing.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    public async Task<MemberChangeResult> ReadmitAsync(ulong nodeId, Guid incarnation, bool dryRun, CancellationToken cancellationToken)
    {
        if (!node.IsLeader)
        {
            return NotLeaderResult;
        }

        var known = CurrentMembers.Find(nodeId);
        if (known?.Incarnation == incarnation)
        {
            return new(MemberChangeOutcome.Done, $"node {nodeId} is a member with incarnation {incarnation:N}");
        }

        // If an interrupted readmission has already removed the node, use its address in -initial-members.
        var knownAddress = known?.Address ?? initialMembers.FirstOrDefault(member => member.NodeId == nodeId)?.Address;
        if (knownAddress is not { } address)
        {
            return new(MemberChangeOutcome.UnknownNode, $"node {nodeId} is not a member; the members are {CurrentMembers}");
        }

        var member = new PeerIdentity(nodeId, incarnation, address);
        var (identity, errorResult) = await QueryIdentityAsync(nodeId, address, cancellationToken);
        errorResult ??= FindReadmissionRejection(member, identity);
        if (errorResult is not null)
        {
            return errorResult;
        }

        // First check that this leader can reach a majority. Without one, the change cannot be committed.
        if (await node.ProveLeadershipAsync(witness: default, cancellationToken) is null)
        {
            return NotLeaderResult;
        }

        if (dryRun)
        {
            return new(MemberChangeOutcome.Done, $"{member} would be a member again once it is up to date");
        }

        var outcome = await node.Membership.ReadmitAsync(member, cancellationToken);
        return ToResult(outcome, member, shouldBeMember: true, "is a member again");
    }

    /// <summary>Transfers leadership from this node, and waits until another node leads.</summary>
    /// <param name="nodeId">The node that should lead; 0 for any other node.</param>
    /// <param name="dryRun">Runs only the checks and changes nothing.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    public async Task<MemberChangeResult> TransferLeadershipAsync(ulong nodeId, bool dryRun, CancellationToken cancellationToken)
    {
        if (nodeId == node.Local.Identity.NodeId)
        {
            return new(MemberChangeOutcome.Done, $"node {nodeId} already leads");
        }

        if (nodeId != 0 && CurrentMembers.Find(nodeId) is null)
        {
            return new(MemberChangeOutcome.UnknownNode, $"node {nodeId} is not a member; the members are {CurrentMembers}");
        }

        if (dryRun || nodeId != 0)
        {
            // Look for the successor before the transfer, because this search has a time limit. The transfer itself
            // would wait for a dead node until the caller cancels.
            var successorId = await node.LeadershipTransfer.FindSuccessorIdAsync(nodeId, cancellationToken);
            if (successorId == 0)
            {
                return RefuseTransfer(nodeId);
            }

            if (dryRun)
            {
                return new(MemberChangeOutcome.Done, $"node {successorId} is up to date and can lead");
            }
        }

        var isTransferred = await node.LeadershipTransfer.TransferAsync(nodeId, cancellationToken);
        return isTransferred ? new(MemberChangeOutcome.Done, "another node leads") : RefuseTransfer(nodeId);
    }

    private static MemberChangeResult Refuse(string reason) => new(MemberChangeOutcome.Refused, reason);

    private MemberChangeResult RefuseTransfer(ulong nodeId)
    {
        if (!node.IsLeader)
        {
            return Refuse(
                $"node {node.Local.Identity.NodeId} lost its leadership meanwhile, to another transfer or an election");
        }

        var subject = nodeId == 0 ? "no other node is" : $"node {nodeId} is not";
        return Refuse($"{subject} both reachable and up to date, so node {node.Local.Identity.NodeId} keeps leading");
    }

    // Returns why one more member cannot be added, or null. memberCount is the count before the addition. A fifth
    // member needs FeatureLevels.FiveNodes, because level-1 nodes refuse to start with five initial members.
    private string? FindSizeProblem(int memberCount) => memberCount switch
    {
        >= MembershipChanges.MaxClusterSize => $"there are {memberCount} members: a cluster may have at most five, plus one while a node is being replaced",
        >= MaxMembersAtFirstLevel when getFeatureLevel() < FeatureLevels.FiveNodes =>
            $"there are {memberCount} members, and feature level {getFeatureLevel()} does not allow more: upgrade every node first",
        _ => null,
    };

    private MemberChangeResult ToResult(MemberChangeOutcome outcome, PeerIdentity member, bool shouldBeMember, string successMessage) => outcome switch
    {
        // Verify that the member list really changed. If leadership changed midway, another leader's entry may have
        // been committed at the index that this change was waiting for.
        MemberChangeOutcome.Done when IsListed(member) == shouldBeMember => new(outcome, $"{member} {successMessage}"),
        MemberChangeOutcome.Done or MemberChangeOutcome.NotLeader => NotLeaderResult,
        MemberChangeOutcome.Unreachable => new(outcome, $"{member} could not be brought up to date: check that it is running, then retry"),
        MemberChangeOutcome.UnknownNode => new(outcome, $"node {member.NodeId} is not a member"),
        _ => Refuse($"{member} cannot be {(shouldBeMember ? "added to" : "removed from")} the current members: {CurrentMembers}"),
    };

    private bool IsListed(PeerIdentity member) => CurrentMembers.Find(member.NodeId)?.Incarnation == member.Incarnation;

    // The node may still be starting, so retry for a few seconds.
    private async Task<(NodeIdentity? Identity, MemberChangeResult? ErrorResult)> QueryIdentityAsync(
        ulong nodeId, PeerAddress address, CancellationToken cancellationToken)
    {
        try
        {
            return ((await node.HelloClient.SendHelloWithRetriesAsync(nodeId, address, cancellationToken)).Receiver, null);
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return (null, new MemberChangeResult(
                MemberChangeOutcome.Unreachable,
                PeerCallFailure.FindMisconfiguration(failure) is { } misconfiguration
                    ? $"node {nodeId} at {address} cannot be reached: {misconfiguration}"
                    : $"nothing answers at {address} ({failure.StatusCode}): start node {nodeId} there, then retry"));
        }
    }

    private MemberChangeResult? FindAdditionRejection(ulong nodeId, PeerAddress address, NodeIdentity? identity)
    {
        if (identity is null || identity.NodeId != nodeId || identity.ClusterNumber != node.Local.ClusterNumber)
        {
            return Refuse($"the node at {address} is node {identity?.NodeId} of cluster {identity?.ClusterNumber}: "
                + "correct -node-id or -cluster-id");
        }

        if (!identity.Empty && identity.ClusterUid != node.Local.ClusterUid)
        {
            // A node learns the cluster's id when it applies the log. Until then, nothing shows whose data it holds.
            var cause = identity.ClusterUid.Length == 0
                ? "has Raft data but no cluster id yet, as after an interrupted 'members add'"
                : "holds the data of another cluster";
            return Refuse($"node {nodeId} at {address} {cause}: give it an empty -data-dir");
        }

        if (PeerHelloClient.FindFeatureLevelProblem(identity, getFeatureLevel()) is { } problem)
        {
            return Refuse(problem);
        }

        var hasIncarnation = Guid.TryParseExact(identity.Incarnation, "N", out _);
        return hasIncarnation ? null : Refuse($"node {nodeId} at {address} has no incarnation");
    }

    private MemberChangeResult? FindReadmissionRejection(PeerIdentity member, NodeIdentity? identity)
    {
        if (identity is null || identity.NodeId != member.NodeId || IsOfAnotherCluster(identity))
        {
            return Refuse(
                $"the node at {member.Address} is not node {member.NodeId} of this cluster: correct its settings");
        }

        if (identity.Incarnation != member.Incarnation.ToString("N"))
        {
            return Refuse($"node {member.NodeId} at {member.Address} runs with incarnation {identity.Incarnation}: "
                + "readmit that incarnation if it is the right one");
        }

        var problem = PeerHelloClient.FindFeatureLevelProblem(identity, getFeatureLevel());
        return problem is null ? null : Refuse(problem);
    }

    private bool IsOfAnotherCluster(NodeIdentity identity)
    {
        if (identity.ClusterNumber != node.Local.ClusterNumber)
        {
            return true;
        }

        return identity.ClusterUid.Length > 0 && identity.ClusterUid != node.Local.ClusterUid;
    }
}
