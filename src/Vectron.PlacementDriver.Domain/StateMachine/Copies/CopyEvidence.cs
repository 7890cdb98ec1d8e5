using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Legacy;
using Vectron.PlacementDriver.Domain.Restoring;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>
/// Records a reason to distrust a copy (<see cref="CopyReason"/>) when its replica falls far behind. Such a replica may
/// get a Raft snapshot instead of log entries, and many workers' snapshots contain no vectors. If the replica is known
/// not to have run, the lag is <em>evidence</em>, which takes the copy out of the routes. Otherwise the lag is only a
/// <em>doubt</em>, because the reported index may just be old.
/// </summary>
internal static class CopyEvidence
{
    /// <summary>The log index at which workers start to compact a group's log.</summary>
    public const ulong CompactionStartIndex = 100;

    /// <summary>The maximum number of entries that a member can miss and still catch up from the log.</summary>
    public const ulong MaxMissedEntries = 50;

    // Gateways get the first routes of a new collection once each member has had its assignment list for ElectionMs.
    // They wait at most FirstRoutesWaitMs for that.
    private const long ElectionMs = 1_000, FirstRoutesWaitMs = 7_000;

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

        foreach (var replica in GetReplicas(draft, worker))
        {
            // A replica that has reported neither a write nor a leader counts as starting for the first time.
            var reason = replica is { AppliedIndex: 0, LeaderView: 0 } ? CopyReason.Late : CopyReason.Gap;
            var shard = WithLag(draft, replica, replica.AppliedIndex, reason);
            Update(draft, replica.Shard, SurplusRule.RequireNewScrub(draft, shard));
        }
    }

    /// <summary>
    /// Call this before recording that a worker now sends snapshots with vectors. The worker's old process may have
    /// sent an empty snapshot to a member that is just returning, so such a member gets a doubt if it is far behind.
    /// </summary>
    public static void HandleUpgrade(PlacementDraft draft, Worker before)
    {
        if (draft.FeatureLevel < FeatureLevels.CopyReasons)
        {
            Level4Evidence.HandleUpgrade(draft, before);
            return;
        }

        foreach (var own in GetReplicas(draft, before))
        {
            var shard = own.Shard;
            foreach (var other in draft.GetReplicas(own.Shard))
            {
                var isReturning = other is { TakesPart: false, Worker: { Healthy: true, IsSuspect: false } };
                if (isReturning && other.WorkerId != before.Id)
                {
                    var returning = draft.GetReplica(shard, other.WorkerId);
                    shard = WithLag(draft, returning, other.AppliedIndex, CopyReason.Doubt);
                }
            }

            Update(draft, own.Shard, shard);
        }
    }

    /// <summary>
    /// Updates the reasons against a worker's copies after a heartbeat. The draft must already hold the applied indexes
    /// from the heartbeat, but not yet the leaders that the heartbeat names.
    /// </summary>
    public static void ApplyHeartbeat(PlacementDraft draft, Worker before, RecordHeartbeat heartbeat)
    {
        if (draft.FeatureLevel < FeatureLevels.CopyReasons)
        {
            Level4Evidence.ApplyHeartbeat(draft, before, heartbeat.RunningShards);
            return;
        }

        var worker = draft.FindWorker(before.Id)!;
        List<ulong>? outdatedShardIds = null;
        foreach (var replica in GetReplicas(draft, worker))
        {
            // A move's target keeps its reason while it catches up, because it is expected to be behind.
            if (replica is { IsCatchingUp: true, Reason: not CopyReason.None })
            {
                continue;
            }

            // A replica that was away is judged by its index from before this heartbeat. The new index would hide the
            // lag if the replica has caught up through a snapshot.
            var earlier = draft.GetReplica(replica.Shard, before);
            var wasAway = (!earlier.TakesPart || earlier.IsHung) && !HasStartedInTime(earlier);

            // A stopped replica that has reported no write counts as never having run, so a lag makes it late.
            var reason = replica is { IsStopped: true, AppliedIndex: 0 } ? CopyReason.Late : CopyReason.Doubt;
            var shard = WithLag(draft, replica, wasAway ? earlier.AppliedIndex : replica.AppliedIndex, reason);

            // The target of a move gets a doubt after any absence, because the source will be removed without a scrub.
            // Elections compact the log too, so the target may have got a snapshot even if it missed few writes.
            var isReturningTarget = wasAway && shard.Move?.TargetId == worker.Id;
            if (isReturningTarget
                && replica.Reason == CopyReason.None
                && !CopyProof.ReceivesFullSnapshots(replica, CopyProof.IsProvenSender))
            {
                shard = shard.WithReason(draft, worker.Id, CopyReason.Doubt);
            }

            var mayProve = shard.CopyRecords is not null && !replica.IsStopped;
            Update(draft, replica.Shard, mayProve ? CopyProof.ApplyReport(draft.GetReplica(shard, worker)) : shard);

            // After a start, a replica reports no index until the next write. Its stored index is therefore refreshed
            // below, or the replica would seem far behind at every heartbeat.
            var mayIndexBeOutdated = !earlier.TakesPart || replica.AppliedIndex == 0 || shard.NeedsScrub;
            if (mayIndexBeOutdated && IsFarBehind(replica, replica.AppliedIndex))
            {
                (outdatedShardIds ??= []).Add(shard.Id);
            }
        }

        if (outdatedShardIds is not null)
        {
            draft.Put(ReplicaIndexes.ResetUnreported(draft, worker, outdatedShardIds, heartbeat));
        }
    }

    /// <summary>
    /// Whether another replica is more than <see cref="MaxMissedEntries"/> ahead of the given index. Always false for a
    /// basic worker, which reports no indexes.
    /// </summary>
    public static bool IsFarBehind(in Replica replica, ulong index) =>
        CopyProof.GetHighestAppliedIndex(replica.State, replica.Shard, exceptId: replica.WorkerId) > index + MaxMissedEntries && replica.Worker is { IsBasic: false };

    // Returns the shard with a reason against the replica, if the index is so far behind that the replica may get an
    // empty snapshot. The given reason is weakened to a doubt unless the lag counts as evidence.
    private static Shard WithLag(PlacementDraft draft, in Replica replica, ulong index, CopyReason reason)
    {
        var shard = replica.Shard;
        if (!IsFarBehind(replica, index) || CopyProof.ReceivesFullSnapshots(replica, CopyProof.IsProvenSender))
        {
            return shard;
        }

        // After a restore or import, which raises the epoch by EpochBump.Increment, an index of 0 means "unknown".
        var isIndexKnown = index > 0 || shard.Epoch < EpochBump.Increment;

        // The check above required proven senders. If the senders have full snapshots and are merely in doubt, the lag
        // is only a doubt too.
        var isEvidence = reason > CopyReason.Doubt
            && CopyProof.GetHighestAppliedIndex(draft, shard) >= CompactionStartIndex
            && isIndexKnown
            && !CopyProof.ReceivesFullSnapshots(replica, sender => sender.Reason <= CopyReason.Doubt);

        // A late copy that falls behind after it has applied writes gets the stronger reason Gap. Equal vector counts
        // would clear Late, but counts cannot reveal the old values that this copy may now hold.
        if (replica.Reason == CopyReason.Late && index > 0)
        {
            reason = CopyReason.Gap;
        }
        else if (!isEvidence)
        {
            reason = CopyReason.Doubt;
        }

        return SurplusRule.RequireNewScrub(draft, shard.WithReason(draft, replica.WorkerId, reason));
    }

    // Whether an initial member got the new shard before gateways could write to it, and started it at once. Such a
    // member has missed nothing, so it does not count as having been away.
    private static bool HasStartedInTime(Replica earlier)
    {
        var isFirstStart =
            earlier is { AppliedIndex: 0, LeaderView: 0, IsInitialMember: true, HasRunSinceCreation: true };
        if (!isFirstStart || earlier.Worker is not { IsSuspect: false })
        {
            return false;
        }

        var heardUnixMs = earlier.Worker.LastHeartbeatUnixMs;
        var createdUnixMs = earlier.State.FindCollection(earlier.Shard.Collection)!.CreatedUnixMs;
        if (heardUnixMs - createdUnixMs > FirstRoutesWaitMs)
        {
            return false;
        }

        if (!earlier.IsStopped)
        {
            return true;
        }

        // The previous heartbeat lacked the shard. The start is still in time if that was the first such heartbeat, and
        // no other replica was already far ahead by then.
        var hasJustGotShard = earlier.StoppedSinceUnixMs == heardUnixMs;
        return hasJustGotShard && !earlier.State.GetReplicas(earlier.Shard).Any(WasAlreadyFarAhead);

        bool WasAlreadyFarAhead(Replica other) =>
            other.AppliedIndex > MaxMissedEntries && other.Worker!.LastHeartbeatUnixMs < heardUnixMs + ElectionMs;
    }

    private static IEnumerable<Replica> GetReplicas(PlacementDraft draft, Worker worker)
    {
        foreach (var id in worker.Shards)
        {
            if (draft.FindShard(id) is { Retiring: false } shard && shard.Replicas.Contains(worker.Id))
            {
                yield return draft.GetReplica(shard, worker);
            }
        }
    }

    private static void Update(PlacementDraft draft, Shard shard, Shard updated)
    {
        if (!ReferenceEquals(shard, updated))
        {
            draft.Put(updated);
        }
    }
}
