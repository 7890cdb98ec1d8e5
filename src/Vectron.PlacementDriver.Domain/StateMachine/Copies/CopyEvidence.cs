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
            // A replica that has reported neither a write nor a leader counts as starting for the first time.
            var isFirstStart = replica is { AppliedIndex: 0, LeaderView: 0 };
            var reason = isFirstStart ? CopyReason.Late : CopyReason.Gap;
            var shard = WithReasonIfFarBehind(draft, replica, replica.AppliedIndex, reason);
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
                var isReturning = member is { TakesPart: false, Worker: { Healthy: true, IsSuspect: false } };
                if (isReturning && memberId != before.Id)
                {
                    shard = WithReasonIfFarBehind(draft, member, member.AppliedIndex, CopyReason.Doubt);
                }
            }

            PutIfChanged(draft, upgraded.Shard, shard);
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
        List<ulong>? shardIdsWithOldIndex = null;
        foreach (var replica in GetNonRetiringReplicas(draft, worker))
        {
            // A move's target keeps its reason while it catches up, because it is expected to be behind.
            if (replica is { IsCatchingUp: true, Reason: not CopyReason.None })
            {
                continue;
            }

            var earlier = draft.GetReplica(replica.Shard, before);
            var shard = WithReasonFromHeartbeat(draft, replica, earlier);
            var hasDistrustedCopy = shard.CopyRecords is not null;
            if (hasDistrustedCopy && !replica.IsStopped)
            {
                // A running replica's report may also prove copies, which clears their reasons.
                shard = CopyProof.ApplyReport(draft.GetReplica(shard, worker));
            }

            PutIfChanged(draft, replica.Shard, shard);
            if (ShouldRaiseStoredIndex(replica, earlier))
            {
                shardIdsWithOldIndex ??= [];
                shardIdsWithOldIndex.Add(shard.Id);
            }
        }

        if (shardIdsWithOldIndex is not null)
        {
            draft.Put(ReplicaIndexes.RaiseUnreported(draft, worker, shardIdsWithOldIndex, heartbeat));
        }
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

    // "earlier" is the same replica before the heartbeat.
    private static Shard WithReasonFromHeartbeat(PlacementDraft draft, in Replica replica, in Replica earlier)
    {
        // A replica that was away is judged by its index from before this heartbeat. The new index would hide the lag
        // if the replica has caught up through a snapshot.
        var wasAway = WasAway(earlier);
        var index = wasAway ? earlier.AppliedIndex : replica.AppliedIndex;

        var hasNeverRun = replica is { IsStopped: true, AppliedIndex: 0 };
        var reason = hasNeverRun ? CopyReason.Late : CopyReason.Doubt;
        var shard = WithReasonIfFarBehind(draft, replica, index, reason);

        // The target of a move gets a doubt after any absence, because the source will be removed without a scrub.
        // Elections compact the log too, so the target may have got a snapshot even if it missed few writes.
        var isReturningTarget = wasAway && shard.Move?.TargetId == replica.WorkerId;
        if (isReturningTarget && replica.Reason == CopyReason.None && MayGetIncompleteSnapshot(replica))
        {
            return shard.WithReason(draft, replica.WorkerId, CopyReason.Doubt);
        }

        return shard;
    }

    // After a start, a replica reports no index until the next write, so its stored index would seem far behind at
    // every heartbeat. To prevent that, the stored index is raised to the highest index in the shard.
    private static bool ShouldRaiseStoredIndex(in Replica replica, in Replica earlier)
    {
        var isIndexUnknown = replica.AppliedIndex == 0;

        // A shard needs a scrub after a restore, an import or a freeze.
        var mayIndexBeOutdated = !earlier.TakesPart || isIndexUnknown || replica.Shard.NeedsScrub;
        return mayIndexBeOutdated && IsFarBehind(replica, replica.AppliedIndex);
    }

    private static Shard WithReasonIfFarBehind(
        PlacementDraft draft, in Replica replica, ulong index, CopyReason suspectedReason)
    {
        var mayLackVectors = IsFarBehind(replica, index) && MayGetIncompleteSnapshot(replica);
        if (!mayLackVectors)
        {
            return replica.Shard;
        }

        var reason = ChooseReason(replica, index, suspectedReason);
        var shard = replica.Shard.WithReason(draft, replica.WorkerId, reason);
        return SurplusRule.RequireNewScrub(draft, shard);
    }

    private static bool MayGetIncompleteSnapshot(in Replica replica) =>
        !CopyProof.ReceivesFullSnapshots(replica, CopyProof.IsProvenSender);

    private static CopyReason ChooseReason(in Replica replica, ulong index, CopyReason suspectedReason)
    {
        // A late copy that falls behind after it has applied writes gets the stronger reason Gap. Equal vector counts
        // would clear Late, but counts cannot reveal the old values that this copy may now hold.
        var hasAppliedWrites = index > 0;
        if (replica.Reason == CopyReason.Late && hasAppliedWrites)
        {
            return CopyReason.Gap;
        }

        // A reason that is stronger than a doubt needs evidence.
        if (suspectedReason > CopyReason.Doubt && IsLagEvidence(replica, index))
        {
            return suspectedReason;
        }

        return CopyReason.Doubt;
    }

    private static bool IsLagEvidence(in Replica replica, ulong index)
    {
        var isLogCompacted = CopyProof.GetHighestAppliedIndex(replica.State, replica.Shard) >= CompactionStartIndex;
        if (!isLogCompacted)
        {
            return false;
        }

        var wasRestoredOrImported = replica.Shard.Epoch >= EpochBump.Increment;
        var isIndexUnknown = wasRestoredOrImported && index == 0;
        if (isIndexUnknown)
        {
            return false;
        }

        // A full snapshot from a sender that is merely in doubt passes on no more than that doubt.
        return !CopyProof.ReceivesFullSnapshots(replica, sender => sender.Reason <= CopyReason.Doubt);
    }

    // Whether the replica took no part in its group or hung, other than during the normal start of a new shard.
    private static bool WasAway(in Replica earlier)
    {
        if (earlier is { TakesPart: true, IsHung: false })
        {
            return false;
        }

        return !FirstReplicaStart.IsInTime(earlier);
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
