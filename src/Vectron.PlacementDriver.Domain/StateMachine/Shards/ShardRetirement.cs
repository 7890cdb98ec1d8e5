using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Domain.Shards;

/// <summary>Removes the shards of a deleted collection from the workers.</summary>
/// <remarks>
/// <para>A worker stops a shard and deletes its data when the shard is missing from a non-empty assignment list. Until
/// then, the worker keeps serving gateways that have cached routes. To invalidate these routes, a deletion first raises
/// the shard's epoch and leaves the shard in the assignment lists.</para>
/// <para>The driver then waits for each replica to "release" the shard, which a replica does by reporting the new
/// epoch. If a replica is not running, the driver waits for a timeout and then assumes the release. The timeout begins
/// again when the worker restarts, because a worker's first heartbeat never lists running shards. When every healthy
/// replica has released the shard, the shard is removed from all lists at once. No tombstone is needed: if an id was
/// allocated earlier but its shard no longer exists, that shard was deleted.</para>
/// <para>A worker ignores an empty assignment list, so it would keep running its shards if all of them were removed at
/// once. To prevent that, the last shard stays in the list, at an epoch that no gateway uses, until the worker gets
/// another shard (see <see cref="Worker.LastShard"/>).</para>
/// </remarks>
internal static class ShardRetirement
{
    /// <summary>Starts to retire a shard.</summary>
    public static void Start(PlacementDraft draft, Shard shard)
    {
        var retiring = shard with
        {
            Epoch = shard.Epoch + 1,
            Retiring = true,
            RetiringSinceUnixMs = draft.ClockUnixMs,
        };
        draft.Put(retiring);
        draft.MarkListsChanged(retiring, requiresAction: true);
        RemoveIfReleased(draft, retiring);
    }

    /// <summary>Evaluates what a worker's heartbeat says about the retiring shards in its list.</summary>
    public static void ApplyHeartbeat(PlacementDraft draft, Worker worker, RecordHeartbeat heartbeat)
    {
        if (worker.RetiringShards.IsEmpty)
        {
            return;
        }

        foreach (var progress in heartbeat.Progress)
        {
            if (draft.FindShard(progress.ShardId) is { Retiring: true } shard && progress.ShardEpoch >= shard.Epoch)
            {
                Release(draft, shard, worker.Id);
            }
        }

        // A basic worker reports no epochs, so it releases a shard after a timeout that outlasts the gateways' route
        // caches.
        var runningShardIds = new SortedSet<ulong>(worker.IsBasic ? [] : heartbeat.RunningShards);
        foreach (var id in worker.RetiringShards)
        {
            if (!runningShardIds.Contains(id) && draft.FindShard(id) is { } shard && HadTimeToStart(draft, worker, shard))
            {
                Release(draft, shard, worker.Id);
            }
        }
    }

    /// <summary>Stops waiting for a worker that is no longer healthy.</summary>
    public static void HandleSilentWorker(PlacementDraft draft, Worker worker)
    {
        foreach (var id in worker.RetiringShards)
        {
            if (draft.FindShard(id) is { } shard)
            {
                RemoveIfReleased(draft, shard);
            }
        }
    }

    private static bool HadTimeToStart(PlacementDraft draft, Worker worker, Shard shard) =>
        draft.ClockUnixMs - Math.Max(worker.RegisteredUnixMs, shard.RetiringSinceUnixMs)
        >= draft.Settings.UnhealthyAfterMs;

    private static void Release(PlacementDraft draft, Shard shard, ulong workerId)
    {
        if (!shard.IsHost(workerId) || shard.ReleasedBy.Contains(workerId))
        {
            return;
        }

        var released = shard with { ReleasedBy = shard.ReleasedBy.Add(workerId) };
        draft.Put(released);
        RemoveIfReleased(draft, released);
    }

    private static void RemoveIfReleased(PlacementDraft draft, Shard shard)
    {
        foreach (var hostId in shard.Hosts)
        {
            if (!shard.ReleasedBy.Contains(hostId) && draft.FindWorker(hostId) is { Healthy: true })
            {
                return;
            }
        }

        RetainIfLastAssignedShard(draft, shard);
        draft.RemoveShard(shard);
        draft.MarkListsChanged(shard, requiresAction: true);
    }

    private static void RetainIfLastAssignedShard(PlacementDraft draft, Shard shard)
    {
        if (draft.FeatureLevel < FeatureLevels.NonEmptyAssignmentLists)
        {
            return;
        }

        foreach (var hostId in shard.Hosts)
        {
            if (draft.FindWorker(hostId) is { Shards.Count: 1 } worker)
            {
                draft.Put(worker with { LastShard = shard });
            }
        }

        if (draft.ShardCount == 1)
        {
            foreach (var id in draft.SearchOnlyWorkerIds)
            {
                draft.Put(draft.FindWorker(id)! with { LastShard = shard });
            }
        }
    }
}
