using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Freezing;

/// <summary>
/// Corrects a shard's members when a freeze ends. A frozen state is outdated, for example because it came from a
/// backup, so it may not know of later moves. The shard therefore adopts the members that its leader has reported.
/// </summary>
internal static class MembershipAdoption
{
    /// <summary>
    /// Whether the reported members match the shard's current replicas, or its replicas before the move in progress.
    /// Their node ids must match too.
    /// </summary>
    public static bool MatchesReplicas(Shard shard, ReportedGroup group)
    {
        if (group.Members.Any(id => group.GetNodeId(id) != shard.GetNodeId(id)))
        {
            return false;
        }

        if (HaveSameIds(group.Members, shard.Replicas))
        {
            return true;
        }

        // The group may have added and removed the target since, and would then never take its node id again.
        if (shard.Move is { Phase: MovePhase.Adding } move && shard.HasOwnNodeId(move.TargetId))
        {
            return false;
        }

        var earlierMemberships = shard.Move?.Earlier ?? [];
        return earlierMemberships.Any(earlier => HaveSameIds(group.Members, earlier.Replicas));
    }

    /// <summary>
    /// Explains why the reported members cannot be adopted as they are; null if they can. With such an obstacle, the
    /// freeze ends only if the operator forces it.
    /// </summary>
    public static CodedMessage? FindObstacleToAdoption(IPlacementState state, Shard shard, ReportedGroup group)
    {
        foreach (var member in group.Members)
        {
            if (!CanBeMember(state, shard, group, member))
            {
                var isKnownWorker = state.FindWorker(member) is not null;
                var code = isKnownWorker ? MessageCode.MemberCannotBeOne : MessageCode.MemberNotKnown;
                return code.With(group.Members, member);
            }
        }

        // A group changes by one member at a time, and its size never varies much. So a report is wrong if it lists at
        // least two fewer members than the shard has replicas.
        var missingCount = shard.Replicas.Length - group.Members.Length;
        return missingCount >= 2 ? MessageCode.TooFewMembers.With(group.Members, shard.Replicas) : null;
    }

    /// <summary>
    /// Returns the shard with its reported members. If there are none, or the state still differs from them, the group
    /// is unverified.
    /// </summary>
    public static Shard AdoptIfReported(PlacementDraft draft, Shard shard)
    {
        if (shard.Reported is { } group)
        {
            shard = AdoptLearner(Adopt(draft, shard, group), group);
            if (MatchesReplicas(shard, group) && shard.ClaimedById is null)
            {
                return shard with { IsGroupUnverified = null };
            }
        }

        return draft.FeatureLevel >= Level13.VerifiedGroups
            ? GroupVerification.Require(draft, CancelStartUnderOldNodeId(draft, shard))
            : shard;
    }

    // The group knows best which of its members votes. Only a promotion that was already ordered still stands.
    private static Shard AdoptLearner(Shard shard, ReportedGroup group)
    {
        if (group.LearnerId is { } learnerId && shard.Replicas.Contains(learnerId))
        {
            var isBeingPromoted = shard.Move is { Phase: MovePhase.Removing } move && move.TargetId == learnerId;
            var withStart = Learners.WithStart(shard, learnerId);
            return isBeingPromoted ? withStart : withStart with { LearnerId = learnerId };
        }

        var wasPromoted = shard.LearnerId is { } listedId && group.Members.Contains(listedId);
        return wasPromoted && group.LearnerId is null ? shard with { LearnerId = null } : shard;
    }

    // Leaves out the members that cannot be adopted. If the members change, any move in progress is dropped, and the
    // shard is unassigned from every worker that is not a member.
    private static Shard Adopt(PlacementDraft draft, Shard shard, ReportedGroup group)
    {
        if (MatchesReplicas(shard, group))
        {
            shard = CancelStartUnderOldNodeId(draft, shard);

            // The members stay. If the state knows of no leader yet, the report supplies the first.
            return shard.Bootstrapped ? shard : shard with { Bootstrapped = true, LeaderId = group.LeaderId };
        }

        var members = GetAdoptableMembers(draft, shard, group);
        if (members.IsEmpty)
        {
            return shard;
        }

        var hasSameWorkers = HaveSameIds(members, shard.Replicas);
        if (!hasSameWorkers || group.NodeIds is null)
        {
            AddHistoryEntry(draft, shard, MessageCode.GroupAdopted.With(shard.Id, members, shard.Replicas));
        }

        var updated = shard;
        foreach (var member in members.Where(id => IsNewReplica(shard, group, id)))
        {
            updated = AdoptReplica(draft, updated, member, group.GetNodeId(member));
        }

        foreach (var host in shard.Hosts.Where(host => !members.Contains(host)))
        {
            updated = AddFormerMember(draft, Learners.Forget(updated, host).WithoutRepairRecords(host), host);
        }

        // The limit on shards that lack a voter for a repair must count those that the backup does not know.
        var hasLostMarkedCopy = shard.FindMarkedReplica() is not 0 and var markedId && !members.Contains(markedId);
        if (hasLostMarkedCopy && members.Length < shard.ReplicationFactor
            && draft.FeatureLevel >= Level13.CopyRepairs)
        {
            updated = updated with { RepairedUnixMs = draft.ClockUnixMs };
        }

        // If the reported leader could not be adopted, later heartbeats will show who leads.
        var leaderId = members.Contains(group.LeaderId) ? group.LeaderId : members[0];
        updated = updated with
        {
            Replicas = members,
            Move = null,
            PreferredLeaderId = 0,
            LeaderId = leaderId,
            Bootstrapped = true,
            LeaderViews = [],
        };
        return updated.WithForgottenRepair(draft);
    }

    // The lost state may have used up the target's node id. A new move gets one from the raised epoch.
    private static Shard CancelStartUnderOldNodeId(PlacementDraft draft, Shard shard)
    {
        if (!shard.HasOwnNodeId(shard.JoiningWorkerId))
        {
            return shard;
        }

        MoveSteps.Cancel(draft, shard, MessageCode.NodeIdMayBeUsed.With(), barsTarget: false);
        return draft.FindShard(shard.Id)!;
    }

    // The replicas that stay keep their order, and the new members follow.
    private static ImmutableArray<ulong> GetAdoptableMembers(PlacementDraft draft, Shard shard, ReportedGroup group)
    {
        var stayingIds = shard.Replicas.Where(id => group.Members.Contains(id));
        var newIds = group.Members.Where(id => !shard.Replicas.Contains(id));
        return [.. stayingIds.Concat(newIds).Where(id => CanBeMember(draft, shard, group, id))];
    }

    private static Shard AddFormerMember(PlacementDraft draft, Shard shard, ulong workerId)
    {
        if (draft.FeatureLevel >= Level12.Rejoins)
        {
            return FormerHostLedger.AddFormerMember(draft, shard, workerId);
        }

        // These levels keep the worker's earlier records.
        var raftAddress = draft.FindWorker(workerId)?.RaftAddress ?? "";
        var formerHost = new FormerHost(workerId, raftAddress, WasMember: true, draft.ClockUnixMs);
        return shard with { FormerHosts = shard.FormerHosts.Add(formerHost) };
    }

    // A worker with another node id has left the shard and returned, so it holds another copy than the state knows.
    private static bool IsNewReplica(Shard shard, ReportedGroup group, ulong workerId) =>
        !shard.Replicas.Contains(workerId) || group.GetNodeId(workerId) != shard.GetNodeId(workerId);

    private static Shard AdoptReplica(PlacementDraft draft, Shard shard, ulong workerId, ulong nodeId)
    {
        if (nodeId != workerId)
        {
            shard = FormerReplica.Forget(draft, shard, workerId).WithNode(new ReplicaNode(nodeId));
            shard = FormerHostLedger.Remove(shard, workerId);
            AddHistoryEntry(draft, shard, MessageCode.NodeIdAdopted.With(shard.Id, workerId, nodeId));
        }

        // The unknown move may have started the replica as a learner.
        if (draft.FeatureLevel >= Level13.Learners && draft.FindWorker(workerId)!.SupportsLearners)
        {
            shard = Learners.WithStart(shard, workerId);
        }

        // The removal rules readily give up a newcomer's copy. That is safe here only if a snapshot can rebuild the
        // copy, because the unknown move that added this member may have relied on it.
        var mayBeGivenUpReadily = draft.FindWorker(workerId)!.HasFullSnapshots;
        return draft.CopyRules.WithUnprovenCopy(draft, shard, workerId, isNewcomer: mayBeGivenUpReadily);
    }

    private static bool CanBeMember(IPlacementState state, Shard shard, ReportedGroup group, ulong workerId)
    {
        // A removed member returns only under a new node id, so a report with its plain id is outdated or wrong.
        var isRemoved = shard.IsRemovedMember(workerId) && group.GetNodeId(workerId) == workerId;
        return !isRemoved && state.FindWorker(workerId) is { IsRetired: false, IsSearchOnly: false };
    }

    private static void AddHistoryEntry(PlacementDraft draft, Shard shard, CodedMessage text) =>
        draft.AddHistoryEntry(HistorySubject.Move, text, shardId: shard.Id, collection: shard.Collection);

    private static bool HaveSameIds(ImmutableArray<ulong> left, ImmutableArray<ulong> right) =>
        left.Length == right.Length && left.All(id => right.Contains(id));
}
