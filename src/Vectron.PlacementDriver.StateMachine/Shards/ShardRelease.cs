using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Shards;

/// <summary>
/// Records that a worker has released a retiring shard, which means that it may drop the shard. A worker releases a
/// shard by reporting its new epoch. If that report cannot come, because the worker is basic or does not run the shard,
/// the release is assumed after a timeout.
/// </summary>
internal static class ShardRelease
{
    public static void ApplyHeartbeat(PlacementDraft draft, Worker worker, RecordHeartbeat heartbeat)
    {
        ReleaseShardsAtNewEpoch(draft, worker, heartbeat);
        if (worker.IsBasic)
        {
            ReleaseAllTimedOutShards(draft, worker);
        }
        else
        {
            ReleaseTimedOutStoppedShards(draft, worker, heartbeat);
        }
    }

    private static void ReleaseShardsAtNewEpoch(PlacementDraft draft, Worker worker, RecordHeartbeat heartbeat)
    {
        foreach (var progress in heartbeat.Progress)
        {
            var shard = draft.FindShard(progress.ShardId);
            if (shard is { Retiring: true } && progress.ShardEpoch >= shard.Epoch)
            {
                Release(draft, shard, worker.Id);
            }
        }
    }

    private static void ReleaseAllTimedOutShards(PlacementDraft draft, Worker worker)
    {
        foreach (var id in worker.RetiringShards)
        {
            if (draft.FindShard(id) is { } shard && HasReleaseTimedOut(draft, worker, shard))
            {
                Release(draft, shard, worker.Id);
            }
        }
    }

    private static void ReleaseTimedOutStoppedShards(PlacementDraft draft, Worker worker, RecordHeartbeat heartbeat)
    {
        var runningIds = new SortedSet<ulong>(heartbeat.RunningShards);
        foreach (var id in worker.RetiringShards)
        {
            var isStopped = !runningIds.Contains(id);
            if (isStopped && draft.FindShard(id) is { } shard && HasReleaseTimedOut(draft, worker, shard))
            {
                // A worker deletes only the shards that it runs, so this shard's folder stays on its disk. That can
                // only be recorded before the release.
                LeftFolders.Record(draft, shard, [worker.Id]);
                Release(draft, shard, worker.Id);
            }
        }
    }

    // The timeout outlasts the gateways' route caches.
    private static bool HasReleaseTimedOut(PlacementDraft draft, Worker worker, Shard shard)
    {
        // A restart begins the wait again, because a worker's first heartbeat never lists running shards.
        var waitingSinceUnixMs = Math.Max(worker.RegisteredUnixMs, shard.RetiringSinceUnixMs);
        return draft.ClockUnixMs - waitingSinceUnixMs >= draft.Settings.UnhealthyAfterMs;
    }

    private static void Release(PlacementDraft draft, Shard shard, ulong workerId)
    {
        if (!shard.IsHost(workerId) || shard.ReleasedBy.Contains(workerId))
        {
            return;
        }

        var released = shard with { ReleasedBy = shard.ReleasedBy.Add(workerId) };
        draft.Put(released);
        var leavesListOnRelease = !ShardRetirement.IsListed(draft, released, workerId);
        if (leavesListOnRelease)
        {
            LastShardKeeper.KeepIfLast(draft, released, workerId);
            draft.MarkWorkerListChanged(workerId);
        }

        ShardRetirement.RemoveUnlessAwaitingRelease(draft, released);
    }
}
