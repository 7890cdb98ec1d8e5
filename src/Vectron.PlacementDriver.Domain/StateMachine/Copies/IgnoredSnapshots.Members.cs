using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Copies;

// Finds the members that need a snapshot from a leader without an index. That takes two heartbeats, in either order.
// The leader's shows that it has no index, and lists the members that lack writes. A listed member's own heartbeat
// shows whether it takes part, and whether its stored index was merely old.
internal static partial class IgnoredSnapshots
{
    /// <summary>
    /// For a replica that claims the lead in this heartbeat: returns the shard with the members listed that would
    /// ignore its snapshots. The leader counts too, because it may have ignored one just before its election. Returns
    /// the same instance if that changes nothing.
    /// </summary>
    public static Shard ListMembersLackingWrites(in Replica leader)
    {
        var shard = leader.Shard;
        if (!MayBeSentBy(leader) || !HasShownNoIndex(leader))
        {
            return shard;
        }

        var lastWriteIndex = CopyProof.GetHighestAppliedIndex(leader.State, shard);
        var ids = ImmutableArray<ulong>.Empty;
        foreach (var member in leader.State.GetReplicas(shard))
        {
            if (LacksUnjudgedWrites(member, lastWriteIndex))
            {
                ids = ids.Add(member.WorkerId);
            }
        }

        return shard.WithMembersLackingWrites(ids, lastWriteIndex);
    }

    private static bool LacksUnjudgedWrites(in Replica member, ulong lastWriteIndex)
    {
        var isJudged = member is { TakesPart: true, Reason: >= CopyReason.Gap };
        return member.ReachedIndex < lastWriteIndex && !isJudged && !member.IsDiskLost;
    }

    // Returns the shard after a heartbeat of a listed member.
    private static Shard JudgeMember(PlacementDraft draft, in Replica member, Worker workerBefore, ulong leaderId)
    {
        var shard = member.Shard;
        if (leaderId == 0)
        {
            // The member may still join in time to get such a snapshot, unless the leader has an index by now.
            var isStillAtRisk = MayBeSentBy(draft.GetReplica(shard, shard.LeaderId));
            return isStillAtRisk ? shard : shard.WithoutMemberLackingWrites(member.WorkerId);
        }

        var memberBefore = draft.GetReplica(shard, workerBefore);
        if (IsReplayingOwnLog(member, memberBefore))
        {
            return shard;
        }

        var updated = shard.WithoutMemberLackingWrites(member.WorkerId);
        if (HasAllWrites(member, memberBefore, leaderId))
        {
            return updated;
        }

        // After a restore or import, an index of 0 may only mean that this driver has not been told the index.
        var isIndexUnknown = shard.WasRestoredOrImported && memberBefore.AppliedIndex == 0;
        return updated.WithReason(draft, member.WorkerId, isIndexUnknown ? CopyReason.Doubt : CopyReason.Gap);
    }

    private static bool IsReplayingOwnLog(in Replica member, in Replica memberBefore) =>
        member.ReportsIndex
        && member.AppliedIndex != memberBefore.AppliedIndex
        && member.AppliedIndex < member.Shard.LastWriteIndex;

    private static bool HasAllWrites(in Replica member, in Replica memberBefore, ulong leaderId)
    {
        if (!member.ReportsIndex)
        {
            return false;
        }

        // A member that has ignored a snapshot skips the last write's index, and shows only that of a later write. So a
        // higher index counts only if the member was not away, and its last report predates this leader.
        var hasFollowedFormerLeader = memberBefore.TakesPart && memberBefore.LeaderView != leaderId;
        return hasFollowedFormerLeader
            ? member.AppliedIndex >= member.Shard.LastWriteIndex
            : member.AppliedIndex == member.Shard.LastWriteIndex;
    }
}
