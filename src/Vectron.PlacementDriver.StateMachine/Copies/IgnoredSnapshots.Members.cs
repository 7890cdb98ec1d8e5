using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Copies;

// A member that lacks writes never gets them from a leader without an index, because it ignores that leader's
// snapshots. But a member may only seem to lack writes, because its last report is old. So it is judged in two steps:
// 1. When a leader's heartbeat shows no index, the shard stores the highest index of any member as the goal
//    (Shard.LastWriteIndex), and lists the members that are below it.
// 2. A listed member's next heartbeats show whether it has reached the goal. If it has not, and is not still replaying
//    its own log, its copy is distrusted.
internal static partial class IgnoredSnapshots
{
    // What a listed member's heartbeat shows about its way to the goal.
    private enum Progress
    {
        ReplaysOwnLog,
        ReachedGoal,
        MayHaveSkippedWrites,
    }

    /// <summary>
    /// For a replica that claims the lead in this heartbeat: returns the shard with the members listed that would
    /// ignore its snapshots. The leader counts too, because it may have ignored one just before its election. Returns
    /// the same instance if that changes nothing.
    /// </summary>
    public static Shard ListMembersLackingWrites(in Replica leader)
    {
        var shard = leader.Shard;
        if (!MaySendWithoutIndex(leader) || !HasShownNoIndex(leader))
        {
            return shard;
        }

        var goal = CopyProof.GetHighestAppliedIndex(leader.State, shard);
        var ids = ImmutableArray<ulong>.Empty;
        foreach (var member in leader.State.GetReplicas(shard))
        {
            // Unlike the stored index, ReachedIndex is never one that the driver has assumed for a lagging replica.
            var isAlreadyJudged = member is { TakesPart: true, Reason: >= CopyReason.Gap };
            if (member.ReachedIndex < goal && !isAlreadyJudged && !member.IsDiskLost)
            {
                ids = ids.Add(member.WorkerId);
            }
        }

        return shard.WithMembersLackingWrites(ids, goal);
    }

    // Returns the shard after a heartbeat of a listed member.
    private static Shard JudgeMember(PlacementDraft draft, in Replica member, Worker workerBefore, ulong leaderId)
    {
        var shard = member.Shard;
        var unlisted = shard.WithoutMemberLackingWrites(member.WorkerId);
        if (leaderId == 0)
        {
            // The member may still join in time to get such a snapshot, unless the leader has an index by now.
            return MaySendWithoutIndex(draft.GetReplica(shard, shard.LeaderId)) ? shard : unlisted;
        }

        var memberBefore = draft.GetReplica(shard, workerBefore);
        return GetProgress(member, memberBefore, leaderId) switch
        {
            Progress.ReplaysOwnLog => shard,
            Progress.ReachedGoal => unlisted,
            _ => unlisted.WithReason(draft, member.WorkerId, ChooseReason(memberBefore)),
        };
    }

    private static Progress GetProgress(in Replica member, in Replica memberBefore, ulong leaderId)
    {
        if (!member.ReportsIndex)
        {
            return Progress.MayHaveSkippedWrites;
        }

        var reported = member.AppliedIndex;
        var goal = member.Shard.LastWriteIndex;
        if (reported < goal)
        {
            var hasIndexChanged = reported != memberBefore.AppliedIndex;
            return hasIndexChanged ? Progress.ReplaysOwnLog : Progress.MayHaveSkippedWrites;
        }

        // Say the goal is 160, and the member has stopped at 150. If it ignores a snapshot, it stays at 150, and the
        // next write takes it straight to 170. It never shows 160, so exactly the goal proves that it has those writes.
        if (reported == goal)
        {
            return Progress.ReachedGoal;
        }

        // An index beyond the goal fits both cases. It counts only if the member was never away: its last report named
        // the former leader, so it has got the writes from that leader's log.
        var hasFollowedFormerLeader = memberBefore.TakesPart && memberBefore.LeaderView != leaderId;
        return hasFollowedFormerLeader ? Progress.ReachedGoal : Progress.MayHaveSkippedWrites;
    }

    // After a restore or import, an index of 0 may only mean that this driver has not been told the index.
    private static CopyReason ChooseReason(in Replica memberBefore) =>
        memberBefore is { Shard.WasRestoredOrImported: true, AppliedIndex: 0 } ? CopyReason.Doubt : CopyReason.Gap;
}
