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
/// again when the worker restarts, because a worker's first heartbeat never lists running shards. A released shard
/// leaves that worker's list. When every healthy replica has released it, it leaves the state. No tombstone is needed:
/// if an id was allocated earlier but its shard no longer exists, that shard was deleted.</para>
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

    /// <summary>
    /// Whether a shard appears in the assignment list of one of its hosts. A retiring shard leaves the list once that
    /// host has released it. But a sealed shard, which a split or merge has replaced, stays in all lists until it
    /// leaves the state, because its group still serves reads.
    /// </summary>
    public static bool IsListed(IPlacementState state, Shard shard, ulong workerId) =>
        !shard.Retiring || shard.Sealed || state.FeatureLevel < FeatureLevels.PromptDeletion || !shard.ReleasedBy.Contains(workerId);

    /// <summary>
    /// Whether a worker's assignment list includes any of its <see cref="Worker.Shards"/> other than the given shard.
    /// The search starts at the newest shard. An id that has no shard in the state counts as listed.
    /// </summary>
    public static bool HasListedShard(IPlacementState state, Worker worker, ulong exceptShardId = 0) =>
        worker.Shards.Reverse().Any(id => id != exceptShardId && (state.FindShard(id) is not { } shard || IsListed(state, shard, worker.Id)));

    /// <summary>Whether a shard belongs to a deleted collection whose name another collection has taken since.</summary>
    /// <remarks>
    /// The current collection's own shards can retire too, for example after a split. To rule them out, the shard must
    /// predate that collection both by its time of retirement and by its id.
    /// </remarks>
    public static bool IsSuperseded(IPlacementState state, Shard shard) =>
        shard.Retiring && state.FindCollection(shard.Collection) is { } collection
        && shard.RetiringSinceUnixMs <= collection.CreatedUnixMs && shard.Id < collection.Routes.LowestShardId;

    /// <summary>
    /// Runs when the cluster reaches <see cref="FeatureLevels.PromptDeletion"/>. Takes the shards that workers have
    /// already released out of their assignment lists.
    /// </summary>
    public static void HandleUpgrade(PlacementDraft draft)
    {
        foreach (var worker in draft.AllWorkers.Where(worker => worker.IsSearchOnly || !worker.RetiringShards.IsEmpty).ToArray())
        {
            draft.MarkListChanged(worker.Id);
            // If the list would become empty, the retiring shard with the highest id stays in it.
            if (draft.FindShard(worker.RetiringShards.Max) is { } shard)
            {
                RetainIfLastListed(draft, shard, worker.Id);
            }
        }
    }

    /// <summary>Evaluates what a worker's heartbeat says about the retiring shards in its list.</summary>
    public static void ApplyHeartbeat(PlacementDraft draft, Worker worker, RecordHeartbeat heartbeat)
    {
        if (worker.LastShard is not null)
        {
            ForgetLastShardIfReplaced(draft, draft.FindWorker(worker.Id)!);
        }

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

        // A shard that the worker does not run is released after a timeout, which outlasts the gateways' route caches.
        // A basic worker reports no epochs, so all its retiring shards are released in this way.
        var runningShardIds = new SortedSet<ulong>(worker.IsBasic ? [] : heartbeat.RunningShards);
        foreach (var id in worker.RetiringShards)
        {
            if (!runningShardIds.Contains(id) && draft.FindShard(id) is { } shard && HadTimeToStart(draft, worker, shard))
            {
                // A worker that does not run the shard leaves its folder on disk. A basic worker may still run it.
                LeftFolders.Record(draft, shard, worker.IsBasic ? [] : [worker.Id]);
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

    // LastShard only keeps the worker's assignment list from being empty. It is cleared once the answer to a heartbeat
    // lists another shard, because the worker then drops the deleted shard.
    private static void ForgetLastShardIfReplaced(PlacementDraft draft, Worker worker)
    {
        if (draft.FeatureLevel >= FeatureLevels.PromptDeletion && draft.Freeze is null && !worker.AreAssignmentsWithheld && HasListedShard(draft, worker))
        {
            draft.Put(worker with { LastShard = null });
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
        if (!IsListed(draft, released, workerId))
        {
            RetainIfLastListed(draft, released, workerId);
            draft.MarkListChanged(workerId);
        }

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

        foreach (var hostId in shard.Hosts.Where(id => IsListed(draft, shard, id)))
        {
            RetainIfLastListed(draft, shard, hostId);
        }

        if (draft.ShardCount == 1 && draft.FeatureLevel >= FeatureLevels.NonEmptyAssignmentLists)
        {
            // This is the cluster's last shard. Search-only workers keep it, so that their lists are not empty.
            foreach (var id in draft.SearchOnlyWorkerIds)
            {
                draft.Put(draft.FindWorker(id)! with { LastShard = shard });
            }
        }

        LeftFolders.Record(draft, shard, shard.Hosts);
        draft.RemoveShard(shard);
        draft.MarkListsChanged(shard, requiresAction: true);
    }

    // Keeps the shard as the worker's LastShard if the worker's assignment list would otherwise become empty.
    private static void RetainIfLastListed(PlacementDraft draft, Shard shard, ulong workerId)
    {
        if (draft.FeatureLevel >= FeatureLevels.NonEmptyAssignmentLists
            && draft.FindWorker(workerId) is { Shards.IsEmpty: false } worker
            && !HasListedShard(draft, worker, exceptShardId: shard.Id))
        {
            draft.Put(worker with { LastShard = shard });
        }
    }
}
