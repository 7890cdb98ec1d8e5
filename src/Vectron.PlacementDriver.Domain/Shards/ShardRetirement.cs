using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Domain.Shards;

/// <summary>Removes the shards of a deleted collection from the workers.</summary>
/// <remarks>
/// <para>A worker stops a shard and deletes its data when the shard is missing from a non-empty assignment list. Until then the
/// worker serves requests at the epoch that it knows, and gateways with cached routes keep sending requests. So a
/// deletion first raises the shard's epoch and keeps the shard in the lists. A replica releases the shard by reporting
/// the new epoch. A replica that is not running releases it after a timeout, counted from the deletion or the worker's
/// last start, whichever is later. (A worker's first heartbeat never lists running shards.) Once every healthy replica has released the shard, the shard
/// is removed from all lists at once.</para> <para>The shard needs no tombstone, because any unused id below the next
/// id is known to be deleted. A worker ignores an empty list, so a worker that lost all its remaining shards at once
/// would keep them all. To prevent that, the last shard stays in the list, at an epoch that no gateway uses, until the
/// worker gets another shard (see <see cref="Worker.LastShard"/>).</para>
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
        draft.MarkListsChanged(retiring, instructions: true);
        FinishIfReleased(draft, retiring);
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
        var running = new SortedSet<ulong>(worker.IsBasic ? [] : heartbeat.RunningShards);
        foreach (var id in worker.RetiringShards)
        {
            if (!running.Contains(id) && draft.FindShard(id) is { } shard && HadTimeToStart(draft, worker, shard))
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
                FinishIfReleased(draft, shard);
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
        FinishIfReleased(draft, released);
    }

    private static void FinishIfReleased(PlacementDraft draft, Shard shard)
    {
        foreach (var host in shard.Hosts)
        {
            if (!shard.ReleasedBy.Contains(host) && draft.FindWorker(host) is { Healthy: true })
            {
                return;
            }
        }

        KeepInEmptyLists(draft, shard);
        draft.RemoveShard(shard);
        draft.MarkListsChanged(shard, instructions: true);
    }

    private static void KeepInEmptyLists(PlacementDraft draft, Shard shard)
    {
        if (draft.FeatureLevel < FeatureLevels.NoEmptiedLists)
        {
            return;
        }

        foreach (var host in shard.Hosts)
        {
            if (draft.FindWorker(host) is { Shards.Count: 1 } worker)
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
