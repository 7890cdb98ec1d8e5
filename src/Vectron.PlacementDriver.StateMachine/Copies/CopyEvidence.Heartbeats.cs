using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Copies;

// Finds the replicas that a heartbeat shows to be far behind, and records reasons against their copies.
internal static partial class CopyEvidence
{
    /// <summary>
    /// Judges the lag of each replica of a worker, and then raises the worker's outdated indexes. The draft must
    /// already hold the applied indexes from the heartbeat, but not yet the leaders that the heartbeat names.
    /// </summary>
    public static void ApplyHeartbeat(PlacementDraft draft, Worker workerBefore, RecordHeartbeat heartbeat)
    {
        var worker = draft.FindWorker(workerBefore.Id)!;
        JudgeLags(draft, worker, workerBefore, heartbeat, out var shardIdsWithOutdatedIndex);

        // Say a replica names a leader but reports no index. Its stored index stays at 10 while the others are at 200,
        // so every heartbeat would find the same lag again. To judge that lag only once, its index is raised to 200.
        if (shardIdsWithOutdatedIndex is not null)
        {
            draft.Put(ReplicaIndexes.RaiseOutdatedIndexes(draft, worker, shardIdsWithOutdatedIndex, heartbeat));
        }
    }

    private static void JudgeLags(
        PlacementDraft draft,
        Worker worker,
        Worker workerBefore,
        RecordHeartbeat heartbeat,
        out List<ulong>? shardIdsWithOutdatedIndex)
    {
        shardIdsWithOutdatedIndex = null;
        List<ShardLeaderReport>? views = null;
        foreach (var replica in GetNonRetiringReplicas(draft, worker))
        {
            // A move's target keeps its reason while it catches up, because it is expected to be behind.
            if (replica is { IsCatchingUp: true, Reason: not CopyReason.None })
            {
                continue;
            }

            // This view shows the previous heartbeat, because the shard still has the leaders that were named then.
            var replicaBefore = replica.With(workerBefore);
            var isCutOff = CutOffReplicas.HasStoodStill(replica, replicaBefore, heartbeat)
                && !LeaderViews.NamesLeader(views ??= LeaderViews.Of(heartbeat), replica.Shard.Id);
            var proposedReason = CutOffReplicas.ReturnsTooLate(replica, replicaBefore, heartbeat)
                ? CopyReason.Gap
                : ProposeReason(replica, isCutOff);
            UpdateReasons(draft, replica, replicaBefore, proposedReason);
            if (MayLagComeFromOutdatedIndex(replica, replicaBefore))
            {
                shardIdsWithOutdatedIndex ??= [];
                shardIdsWithOutdatedIndex.Add(replica.Shard.Id);
            }
        }
    }

    private static void UpdateReasons(
        PlacementDraft draft, in Replica replica, in Replica replicaBefore, CopyReason proposedReason)
    {
        var shard = WithReasonFromHeartbeat(draft, replica, replicaBefore, proposedReason);

        // A running replica's report may also prove copies, which clears their reasons.
        var isAnyCopyDistrusted = shard.CopyRecords is not null;
        if (isAnyCopyDistrusted && !replica.IsStopped)
        {
            shard = CopyProof.ApplyReport(draft.GetReplica(shard, replica.Worker!));
        }

        PutIfChanged(draft, replica.Shard, shard);
    }

    private static Shard WithReasonFromHeartbeat(
        PlacementDraft draft, in Replica replica, in Replica replicaBefore, CopyReason proposedReason)
    {
        // A replica that was away is judged by its index from before this heartbeat. The new index would hide the lag
        // if the replica has caught up through a snapshot.
        var wasAway = WasAway(replicaBefore);
        var index = wasAway ? replicaBefore.AppliedIndex : replica.AppliedIndex;

        var shard = LaggingCopy.DistrustIfFarBehind(draft, replica, index, proposedReason);

        // The target of a move gets a doubt after any absence, because the source will be removed without a scrub.
        // Elections compact the log too, so the target may have got a snapshot even if it missed few writes.
        var isReturningTarget = wasAway && shard.Move?.TargetId == replica.WorkerId;
        if (isReturningTarget && replica.Reason == CopyReason.None && LaggingCopy.MayGetSnapshotLackingVectors(replica))
        {
            return shard.WithReason(draft, replica.WorkerId, CopyReason.Doubt);
        }

        return shard;
    }

    private static CopyReason ProposeReason(in Replica replica, bool isCutOff)
    {
        if (isCutOff)
        {
            return CutOffReplicas.ProposeReason(replica);
        }

        // A replica is late if this heartbeat shows that it does not run, and it has reported no write so far. Any
        // other lag is only a doubt, because the replica's report may just be old.
        var isStoppedWithoutWrites = replica is { IsStopped: true, AppliedIndex: 0 };
        return isStoppedWithoutWrites ? CopyReason.Late : CopyReason.Doubt;
    }

    private static bool WasAway(in Replica replicaBefore)
    {
        if (replicaBefore is { TakesPart: true, IsHung: false })
        {
            return false;
        }

        // During the normal start of a new shard, a replica takes no part yet, but misses no writes.
        return !FirstReplicaStart.StartsBeforeFirstWrites(replicaBefore);
    }

    private static bool MayLagComeFromOutdatedIndex(in Replica replica, in Replica replicaBefore)
    {
        // A replica that has restarted reports no index until the next write.
        var isIndexUnknown = replica.AppliedIndex == 0;
        var mayIndexBeOutdated = !replicaBefore.TakesPart || isIndexUnknown || MayIndexesPredateRestore(replica.Shard);
        return mayIndexBeOutdated && IsFarBehind(replica, replica.AppliedIndex);
    }

    // True from a restore, an import or the end of a freeze until the next scrub.
    private static bool MayIndexesPredateRestore(Shard shard) => shard.NeedsScrub;
}
