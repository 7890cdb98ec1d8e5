using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Copies;

// Takes the proof from a move whose target may have ignored a snapshot.
internal static partial class IgnoredSnapshots
{
    /// <summary>
    /// Call this before recording a worker's restart. If its old process had no index, it may have been elected since
    /// its last heartbeat, and no later heartbeat would show that.
    /// </summary>
    public static void HandleRestart(PlacementDraft draft, Worker before)
    {
        foreach (var id in before.MovingShards)
        {
            if (draft.FindShard(id) is not { Move: { SentVectors: true } move } shard || move.TargetId == before.Id)
            {
                continue;
            }

            var hasTargetLoadedSnapshot = draft.GetReplica(shard, move.TargetId).ReportsIndex;
            if (!hasTargetLoadedSnapshot && TookPartWithoutIndex(draft.GetReplica(shard, before)))
            {
                draft.Put(shard.WithoutProofByMove());
            }
        }
    }

    // A follower without an index may have been elected, and have sent the target its snapshot, since its last
    // heartbeat. A write gives both an index, so no later heartbeat would show that.
    private static bool MayWriteHideIgnoredSnapshot(in Replica reporter, Worker workerBefore)
    {
        var shard = reporter.Shard;
        if (shard.Move is not { SentVectors: true } move || !reporter.ReportsIndex)
        {
            return false;
        }

        var hasFollowerWithoutIndex = false;
        foreach (var member in reporter.State.GetReplicas(shard))
        {
            var before = member.WorkerId == reporter.WorkerId ? reporter.State.GetReplica(shard, workerBefore) : member;
            var isTarget = member.WorkerId == move.TargetId;
            var isWriteKnown = before.AppliedIndex >= reporter.AppliedIndex;
            if (isWriteKnown || (isTarget && before.ReportsIndex))
            {
                return false;
            }

            hasFollowerWithoutIndex |= !isTarget && TookPartWithoutIndex(before);
        }

        return hasFollowerWithoutIndex;
    }

    private static bool TookPartWithoutIndex(in Replica member)
    {
        var hasHadIndex = member.AppliedIndex > 0 || member.Shard.WasRestoredOrImported;
        return hasHadIndex && member.LeaderView != 0 && HasShownNoIndex(member);
    }

    // Any member's report of a leader counts, because the target may report before that leader does.
    private static Shard WithoutProofByMoveIfUntrusted(in Replica reporter, ulong leaderId)
    {
        var shard = reporter.Shard;
        if (leaderId == 0 || shard.Move is not { SentVectors: true } move || !IsIndexRequired(reporter.State, shard))
        {
            return shard;
        }

        // A leader that has restarted may have sent its snapshot, and taken a write, between two heartbeats.
        var leader = reporter.State.GetReplica(shard, leaderId);
        var hasRestarted = leader.Worker?.RegisteredUnixMs > (move.TargetAddedUnixMs ?? move.StartedUnixMs);

        // If the leader has never reported an index, another member may just be the first to report the first write.
        var isLeaderKnownToLackIndex = leaderId == reporter.WorkerId
            || leader.AppliedIndex > 0
            || shard.WasRestoredOrImported;
        var hasNoIndex = isLeaderKnownToLackIndex && HasShownNoIndex(leader);
        return hasRestarted || hasNoIndex ? shard.WithoutProofByMove() : shard;
    }
}
