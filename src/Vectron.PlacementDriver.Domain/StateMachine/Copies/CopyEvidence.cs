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
/// Gives a copy a <see cref="CopyReason"/> when it falls so far behind that it may get a snapshot instead of log entries.
/// That is evidence only if the replica is known not to run: any report can be old.
/// </summary>
internal static class CopyEvidence
{
    /// <summary>The log index at which workers start to compact a group's log.</summary>
    public const ulong CompactionStartIndex = 100;

    /// <summary>The maximum number of entries that a member can miss and still catch up from the log.</summary>
    public const ulong MaxMissedEntries = 50;

    // The first routes of a collection wait until each member has had its list for a second, but at most 7 s.
    private const long ElectionMs = 1_000, FirstRoutesWaitMs = 7_000;

    /// <summary>Records a worker's restart: a gap in each copy that is far behind. Earlier scrubs no longer release replicas.</summary>
    public static void HandleRestart(PlacementDraft draft, Worker worker)
    {
        if (draft.FeatureLevel < FeatureLevels.CopyReasons)
        {
            return;
        }

        foreach (var replica in GetReplicas(draft, worker))
        {
            var reason = replica is { AppliedIndex: 0, LeaderView: 0 } ? CopyReason.Late : CopyReason.Gap;
            Update(draft, replica.Shard, SurplusRule.RequireNewScrub(draft, WithLag(draft, replica, replica.AppliedIndex, reason)));
        }
    }

    /// <summary>
    /// Call this before a worker gains full snapshots. Its old process may have sent an empty one to a member that is
    /// just returning.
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

    /// <summary>Records a heartbeat. The draft must already hold its indexes, but not yet its views of the leaders.</summary>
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
            if (replica is { IsCatchingUp: true, Reason: not CopyReason.None })
            {
                continue;
            }

            // A replica that was away may have caught up by a snapshot since, so its earlier index counts.
            var earlier = draft.GetReplica(replica.Shard, before);
            var wasAway = (!earlier.TakesPart || earlier.IsHung) && !HasStartedInTime(earlier);
            var reason = replica is { IsStopped: true, AppliedIndex: 0 } ? CopyReason.Late : CopyReason.Doubt;
            var shard = WithLag(draft, replica, wasAway ? earlier.AppliedIndex : replica.AppliedIndex, reason);

            // A move is about to give up a copy for its target, without a scrub. Elections compact the log too, so any absence counts.
            if (wasAway && shard.Move?.TargetId == worker.Id && replica.Reason == CopyReason.None && !CopyProof.ReceivesFullSnapshots(replica, CopyProof.IsProvenSender))
            {
                shard = shard.WithReason(draft, worker.Id, CopyReason.Doubt);
            }

            var mayProve = shard.CopyRecords is not null && !replica.IsStopped;
            Update(draft, replica.Shard, mayProve ? CopyProof.ApplyReport(draft.GetReplica(shard, worker)) : shard);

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

    /// <summary>Whether the others have reported more entries beyond an index than a compacted log keeps.</summary>
    public static bool IsFarBehind(in Replica replica, ulong index) =>
        CopyProof.GetHighestAppliedIndex(replica.State, replica.Shard, exceptId: replica.WorkerId) > index + MaxMissedEntries && replica.Worker is { IsBasic: false };

    private static Shard WithLag(PlacementDraft draft, in Replica replica, ulong index, CopyReason reason)
    {
        var shard = replica.Shard;
        if (!IsFarBehind(replica, index) || CopyProof.ReceivesFullSnapshots(replica, CopyProof.IsProvenSender))
        {
            return shard;
        }

        // After a restore or import, a missing index is unknown rather than 0.
        var isIndexKnown = index > 0 || shard.Epoch < EpochBump.Increment;
        var isEvidence = reason > CopyReason.Doubt
            && CopyProof.GetHighestAppliedIndex(draft, shard) >= CompactionStartIndex
            && isIndexKnown
            && !CopyProof.ReceivesFullSnapshots(replica, sender => sender.Reason <= CopyReason.Doubt);

        // Vector counts can prove a late copy. They must not once it has missed writes, because it may hold old values.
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

    // Whether an initial member got its first list before gateways got their first routes, and started the shard at once.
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
