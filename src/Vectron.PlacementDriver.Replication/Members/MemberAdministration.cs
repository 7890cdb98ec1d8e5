using System.Collections.Immutable;
using Grpc.Core;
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
internal sealed class MemberAdministration
{
    // As the target of a leadership transfer, this id lets the leader choose its successor.
    private const ulong AnyNodeId = 0;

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
                ? Unchanged($"{existing} is already a member; if it lost its data directory, readmit it")
                : Refuse($"{existing} is a member under another address: remove it first");
        }

        var (identity, unreachable) = await QueryIdentityAsync(nodeId, address, cancellationToken);
        if (unreachable is not null)
        {
            return unreachable;
        }

        if (FindAdditionRejection(nodeId, address, identity) is { } rejection)
        {
            return rejection;
        }

        var incarnation = Guid.ParseExact(identity!.Incarnation, "N");
        var member = new PeerIdentity(nodeId, incarnation, address);
        if (!await LeadsMajorityAsync(cancellationToken))
        {
            return NotLeaderResult;
        }

        if (FindSizeLimitProblem() is { } problem)
        {
            return Refuse(problem);
        }

        if (dryRun)
        {
            return Done($"{member} would be a member once it is up to date");
        }

        var outcome = await node.Membership.AddAsync(member, cancellationToken);
        return ToResult(outcome, member, shouldBeMember: true, "is a member");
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
            return UnknownNode(nodeId);
        }

        if (member.MemberId == node.Local.Identity.MemberId)
        {
            return Refuse($"node {nodeId} is the leader: transfer leadership first");
        }

        var reports = await survey.QueryAllAsync(cancellationToken);
        var remaining = reports.Where(report => report.NodeId != nodeId).ToArray();
        var servingCount = remaining.Count(report => report.IsServing());
        var majority = (remaining.Length / 2) + 1;
        if (servingCount < majority)
        {
            return Refuse(
                $"without node {nodeId}, only {servingCount} of {remaining.Length} members would serve, which is not a majority: "
                + "bring the others back or add a node, then retry");
        }

        if (dryRun)
        {
            return Done(
                $"{member} would no longer be a member; other members serving: {servingCount} of {remaining.Length}");
        }

        var outcome = await node.Membership.RemoveAsync(nodeId, cancellationToken);
        return ToResult(outcome, member, shouldBeMember: false, "is no longer a member: stop it");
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
        if (known is not null && known.Incarnation == incarnation)
        {
            return Unchanged($"node {nodeId} is a member with incarnation {incarnation:N}");
        }

        // If an interrupted readmission has already removed the node, use its address in -initial-members.
        var knownAddress = known?.Address ?? FindInitialAddress(nodeId);
        if (knownAddress is not { } address)
        {
            return UnknownNode(nodeId);
        }

        var member = new PeerIdentity(nodeId, incarnation, address);
        var (identity, unreachable) = await QueryIdentityAsync(nodeId, address, cancellationToken);
        if (unreachable is not null)
        {
            return unreachable;
        }

        if (FindReadmissionRejection(member, identity) is { } rejection)
        {
            return rejection;
        }

        if (!await LeadsMajorityAsync(cancellationToken))
        {
            return NotLeaderResult;
        }

        if (dryRun)
        {
            return Done($"{member} would be a member again once it is up to date");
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
        // MemberChangeRouter has just checked that this node leads.
        if (nodeId == node.Local.Identity.NodeId)
        {
            return Unchanged($"node {nodeId} already leads");
        }

        var hasTarget = nodeId != AnyNodeId;
        if (hasTarget && CurrentMembers.Find(nodeId) is null)
        {
            return UnknownNode(nodeId);
        }

        if (dryRun)
        {
            var successorId = await node.LeadershipTransfer.FindSuccessorIdAsync(nodeId, cancellationToken);
            var hasSuccessor = successorId != 0;
            return hasSuccessor ? Done($"node {successorId} is up to date and can lead") : RefuseTransfer(nodeId);
        }

        if (hasTarget)
        {
            // The transfer would wait for a dead target until the caller cancels. This check has a time limit.
            var canTargetLead = await node.LeadershipTransfer.FindSuccessorIdAsync(nodeId, cancellationToken) != 0;
            if (!canTargetLead)
            {
                return RefuseTransfer(nodeId);
            }
        }

        var isTransferred = await node.LeadershipTransfer.TransferAsync(nodeId, cancellationToken);
        return isTransferred ? Done("another node leads") : RefuseTransfer(nodeId);
    }

    private static MemberChangeResult Done(string message) => new(MemberChangeOutcome.Done, message);

    private static MemberChangeResult Unchanged(string message) => Done(message) with { IsUnchanged = true };

    private static MemberChangeResult Refuse(string reason) => new(MemberChangeOutcome.Refused, reason);

    private MemberChangeResult UnknownNode(ulong nodeId) =>
        new(MemberChangeOutcome.UnknownNode, $"node {nodeId} is not a member; the members are {CurrentMembers}");

    private MemberChangeResult RefuseTransfer(ulong nodeId)
    {
        if (!node.IsLeader)
        {
            return Refuse(
                $"node {node.Local.Identity.NodeId} lost its leadership meanwhile, to another transfer or an election");
        }

        var subject = nodeId == AnyNodeId ? "no other node is" : $"node {nodeId} is not";
        return Refuse($"{subject} both reachable and up to date, so node {node.Local.Identity.NodeId} keeps leading");
    }

    // Asks the other members for their terms, to prove that a majority still follows this node.
    private async Task<bool> LeadsMajorityAsync(CancellationToken cancellationToken) =>
        await node.ProveLeadershipAsync(witness: default, cancellationToken) is not null;

    private PeerAddress? FindInitialAddress(ulong nodeId) =>
        initialMembers.FirstOrDefault(member => member.NodeId == nodeId)?.Address;

    private string? FindSizeLimitProblem()
    {
        var memberCount = CurrentMembers.Count;
        if (memberCount >= MembershipChanges.MaxClusterSize)
        {
            return $"there are {memberCount} members: "
                + "a cluster may have at most five, plus one while a node is being replaced";
        }

        return null;
    }

    private MemberChangeResult ToResult(
        MemberChangeOutcome outcome, PeerIdentity member, bool shouldBeMember, string successMessage)
    {
        switch (outcome)
        {
            case MemberChangeOutcome.Done:
                // If leadership changed midway, another leader's entry may have been committed in place of this change.
                var hasTakenEffect = IsListed(member) == shouldBeMember;
                return hasTakenEffect ? Done($"{member} {successMessage}") : NotLeaderResult;
            case MemberChangeOutcome.NotLeader:
                return NotLeaderResult;
            case MemberChangeOutcome.Unreachable:
                return new(outcome, $"{member} could not be brought up to date: check that it is running, then retry");
            case MemberChangeOutcome.UnknownNode:
                return new(outcome, $"node {member.NodeId} is not a member");
            default:
                var change = shouldBeMember ? "added to" : "removed from";
                return Refuse($"{member} cannot be {change} the current members: {CurrentMembers}");
        }
    }

    private bool IsListed(PeerIdentity member)
    {
        var listed = CurrentMembers.Find(member.NodeId);
        return listed is not null && listed.Incarnation == member.Incarnation;
    }

    // The node may still be starting, so retry for a few seconds.
    private async Task<(NodeIdentity? Identity, MemberChangeResult? Unreachable)> QueryIdentityAsync(
        ulong nodeId, PeerAddress address, CancellationToken cancellationToken)
    {
        try
        {
            var response = await node.HelloClient.SendHelloWithRetriesAsync(nodeId, address, cancellationToken);
            return (Identity: response.Receiver, Unreachable: null);
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var message = PeerCallFailure.FindMisconfiguration(failure) is { } misconfiguration
                ? $"node {nodeId} at {address} cannot be reached: {misconfiguration}"
                : $"nothing answers at {address} ({PeerCallFailure.Summarize(failure)}): "
                    + $"start node {nodeId} there, then retry";
            return (Identity: null, Unreachable: new MemberChangeResult(MemberChangeOutcome.Unreachable, message));
        }
    }

    private MemberChangeResult? FindAdditionRejection(ulong nodeId, PeerAddress address, NodeIdentity? identity)
    {
        if (!node.HelloClient.IsExpectedNode(identity, nodeId))
        {
            return Refuse($"the node at {address} is node {identity?.NodeId} of cluster {identity?.ClusterNumber}: "
                + "correct -node-id or -cluster-id");
        }

        var mayHoldForeignData = !identity.Empty && identity.ClusterUid != node.Local.ClusterUid;
        if (mayHoldForeignData)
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

        var hasIncarnation = PeerIdentity.IsValidIncarnation(identity.Incarnation);
        return hasIncarnation ? null : Refuse($"node {nodeId} at {address} has no incarnation");
    }

    private MemberChangeResult? FindReadmissionRejection(PeerIdentity member, NodeIdentity? identity)
    {
        if (!node.HelloClient.IsExpectedNode(identity, member.NodeId) || IsBoundToAnotherCluster(identity))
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

    private bool IsBoundToAnotherCluster(NodeIdentity identity)
    {
        var knowsItsCluster = identity.ClusterUid.Length > 0;
        return knowsItsCluster && identity.ClusterUid != node.Local.ClusterUid;
    }
}
