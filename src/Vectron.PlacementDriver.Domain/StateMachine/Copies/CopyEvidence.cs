using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Legacy;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>
/// Looks for replicas that have fallen far behind, whenever a worker registers or sends a heartbeat. Such a replica may
/// get a Raft snapshot instead of log entries, and many workers' snapshots contain no vectors. Each method proposes a
/// reason to distrust the copy, and <see cref="LaggingCopy"/> decides which reason is recorded, if any. A weaker
/// reason never replaces a stronger one, so proposing Doubt cannot undo Late.
/// </summary>
internal static class CopyEvidence
{
    /// <summary>The log index at which workers start to compact a group's log.</summary>
    public const ulong CompactionStartIndex = 100;

    /// <summary>The maximum number of entries that a member can miss and still catch up from the log.</summary>
    public const ulong MaxMissedEntries = 50;

    /// <summary>
    /// Records a reason against each copy of a restarted worker that is far behind. The worker's shards also need a new
    /// scrub before they may remove a surplus replica.
    /// </summary>
    public static void HandleRestart(PlacementDraft draft, Worker worker)
    {
        if (draft.FeatureLevel < FeatureLevels.CopyReasons)
        {
            return;
        }

        foreach (var replica in GetNonRetiringReplicas(draft, worker))
        {
            // The new process has sent no heartbeat yet. If the old one reported neither a write nor a leader, the
            // replica counts as starting for the first time.
            var isFirstStart = replica is { AppliedIndex: 0, LeaderView: 0 };
            var proposedReason = isFirstStart ? CopyReason.Late : CopyReason.Gap;
            var shard = LaggingCopy.DistrustIfFarBehind(draft, replica, replica.AppliedIndex, proposedReason);
            PutIfChanged(draft, replica.Shard, SurplusRule.RequireNewScrub(draft, shard));
        }
    }

    /// <summary>
    /// Call this before recording that a worker now sends snapshots with vectors. The worker's old process may have
    /// sent an empty snapshot to a member that is just returning, so such a member gets a doubt if it is far behind.
    /// </summary>
    public static void HandleGainOfFullSnapshots(PlacementDraft draft, Worker before)
    {
        if (draft.FeatureLevel < FeatureLevels.CopyReasons)
        {
            Level4Evidence.HandleGainOfFullSnapshots(draft, before);
            return;
        }

        foreach (var upgraded in GetNonRetiringReplicas(draft, before))
        {
            var shard = upgraded.Shard;
            foreach (var memberId in upgraded.Shard.Replicas)
            {
                var member = draft.GetReplica(shard, memberId);

                // A member is returning if its worker is up, but its replica takes no part in the group yet.
                var isReturning = member is { TakesPart: false, Worker: { Healthy: true, IsSuspect: false } };
                if (isReturning && memberId != before.Id)
                {
                    shard = LaggingCopy.DistrustIfFarBehind(draft, member, member.AppliedIndex, CopyReason.Doubt);
                }
            }

            PutIfChanged(draft, upgraded.Shard, shard);
        }
    }

    /// <summary>
    /// Updates the reasons against a worker's copies after a heartbeat. The draft must already hold the applied indexes
    /// from the heartbeat, but not yet the leaders that the heartbeat names.
    /// </summary>
    public static void ApplyHeartbeat(PlacementDraft draft, Worker workerBefore, RecordHeartbeat heartbeat)
    {
        if (draft.FeatureLevel < FeatureLevels.CopyReasons)
        {
            Level4Evidence.ApplyHeartbeat(draft, workerBefore, heartbeat.RunningShards);
            return;
        }

        var worker = draft.FindWorker(workerBefore.Id)!;
        List<ulong>? shardIdsWithOldIndex = null;
        foreach (var replica in GetNonRetiringReplicas(draft, worker))
        {
            // A move's target keeps its reason while it catches up, because it is expected to be behind.
            if (replica is { IsCatchingUp: true, Reason: not CopyReason.None })
            {
                continue;
            }

            var replicaBefore = draft.GetReplica(replica.Shard, workerBefore);
            UpdateReasons(draft, replica, replicaBefore);
            if (MayLagComeFromOldIndex(replica, replicaBefore))
            {
                shardIdsWithOldIndex ??= [];
                shardIdsWithOldIndex.Add(replica.Shard.Id);
            }
        }

        // Each lag has now been judged. If a replica reports no index, its stored index may stay at 10 while the others
        // are at 200, and every heartbeat would find that lag again. So 200 is stored for it, if it names a leader.
        if (shardIdsWithOldIndex is not null)
        {
            draft.Put(ReplicaIndexes.RaiseForRestartedReplicas(draft, worker, shardIdsWithOldIndex, heartbeat));
        }
    }

    private static void UpdateReasons(PlacementDraft draft, in Replica replica, in Replica replicaBefore)
    {
        var shard = WithReasonFromHeartbeat(draft, replica, replicaBefore);

        // A running replica's report may also prove copies, which clears their reasons.
        var isAnyCopyDistrusted = shard.CopyRecords is not null;
        if (isAnyCopyDistrusted && !replica.IsStopped)
        {
            shard = CopyProof.ApplyReport(draft.GetReplica(shard, replica.Worker!));
        }

        PutIfChanged(draft, replica.Shard, shard);
    }

    private static Shard WithReasonFromHeartbeat(PlacementDraft draft, in Replica replica, in Replica replicaBefore)
    {
        // A replica that was away is judged by its index from before this heartbeat. The new index would hide the lag
        // if the replica has caught up through a snapshot.
        var wasAway = WasAway(replicaBefore);
        var index = wasAway ? replicaBefore.AppliedIndex : replica.AppliedIndex;

        // A replica is late if this heartbeat shows that it does not run, and it has reported no write so far. Any
        // other lag is only a doubt, because the replica's report may just be old.
        var isStoppedWithoutWrites = replica is { IsStopped: true, AppliedIndex: 0 };
        var proposedReason = isStoppedWithoutWrites ? CopyReason.Late : CopyReason.Doubt;
        var shard = LaggingCopy.DistrustIfFarBehind(draft, replica, index, proposedReason);

        // The target of a move gets a doubt after any absence, because the source will be removed without a scrub.
        // Elections compact the log too, so the target may have got a snapshot even if it missed few writes.
        var isReturningTarget = wasAway && shard.Move?.TargetId == replica.WorkerId;
        if (isReturningTarget && replica.Reason == CopyReason.None && LaggingCopy.MayGetIncompleteSnapshot(replica))
        {
            return shard.WithReason(draft, replica.WorkerId, CopyReason.Doubt);
        }

        return shard;
    }

    private static bool WasAway(in Replica replicaBefore)
    {
        if (replicaBefore is { TakesPart: true, IsHung: false })
        {
            return false;
        }

        // During the normal start of a new shard, a replica takes no part yet, but misses no writes.
        return !FirstReplicaStart.IsInTime(replicaBefore);
    }

    private static bool MayLagComeFromOldIndex(in Replica replica, in Replica replicaBefore)
    {
        // A replica that has restarted reports no index until the next write. The stored index may also date from
        // before a restore, an import or the end of a freeze. NeedsScrub is true from such an event to the next scrub.
        var isIndexUnknown = replica.AppliedIndex == 0;
        var mayIndexBeOutdated = !replicaBefore.TakesPart || isIndexUnknown || replica.Shard.NeedsScrub;
        return mayIndexBeOutdated && IsFarBehind(replica, replica.AppliedIndex);
    }

    /// <summary>
    /// Whether another replica is more than <see cref="MaxMissedEntries"/> ahead of the given index. Always false for a
    /// basic worker, which reports no indexes.
    /// </summary>
    public static bool IsFarBehind(in Replica replica, ulong index)
    {
        var othersIndex = CopyProof.GetHighestAppliedIndex(replica.State, replica.Shard, exceptId: replica.WorkerId);
        return othersIndex > index + MaxMissedEntries && replica.Worker is { IsBasic: false };
    }

    private static IEnumerable<Replica> GetNonRetiringReplicas(PlacementDraft draft, Worker worker)
    {
        foreach (var id in worker.Shards)
        {
            if (draft.FindShard(id) is { Retiring: false } shard && shard.Replicas.Contains(worker.Id))
            {
                yield return draft.GetReplica(shard, worker);
            }
        }
    }

    private static void PutIfChanged(PlacementDraft draft, Shard shard, Shard updated)
    {
        if (!ReferenceEquals(shard, updated))
        {
            draft.Put(updated);
        }
    }
}
