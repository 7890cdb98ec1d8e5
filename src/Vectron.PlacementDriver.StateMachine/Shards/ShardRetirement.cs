using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Shards;

/// <summary>Removes a shard from the workers, for example after a split or the deletion of its collection.</summary>
/// <remarks>
/// <para>A worker deletes a shard that is missing from its assignment list. But gateways may still have cached routes
/// to the shard, so it is removed in steps:</para>
/// <list type="number">
/// <item>The shard's epoch is raised, which invalidates the cached routes. The shard stays in the lists.</item>
/// <item>Each worker releases the shard (see <see cref="ShardRelease"/>), and the shard leaves that worker's list. A
/// sealed shard stays listed until step 3, as does every shard below the feature level PromptDeletion.</item>
/// <item>Once all healthy hosts have released the shard, it leaves the state. No tombstone is needed: an allocated id
/// without a shard means that the shard was deleted.</item>
/// </list>
/// <para>A worker ignores an empty list, so <see cref="LastShardKeeper"/> holds back the last shard of a list.</para>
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
        draft.MarkHostListsChanged(retiring, requiresAction: true);
        RemoveUnlessAwaitingRelease(draft, retiring);
    }

    /// <summary>Whether a shard appears in the assignment list of a worker, which must be one of its hosts.</summary>
    public static bool IsListed(IPlacementState state, Shard shard, ulong workerId)
    {
        if (!shard.Retiring)
        {
            return true;
        }

        // A sealed shard was replaced by a split or merge. It stays listed because its group still serves reads.
        if (shard.Sealed)
        {
            return true;
        }

        // At earlier levels, even a released shard stays listed until it leaves the state.
        if (state.FeatureLevel < Level5.PromptDeletion)
        {
            return true;
        }

        return !shard.ReleasedBy.Contains(workerId);
    }

    /// <summary>
    /// Whether a worker's assignment list includes any of its <see cref="Worker.Shards"/> other than the given shard.
    /// </summary>
    public static bool HasListedShard(IPlacementState state, Worker worker, ulong exceptShardId = 0)
    {
        // If the worker got a new shard after a deletion, this order finds that shard at once.
        var idsNewestFirst = worker.Shards.Reverse();
        foreach (var id in idsNewestFirst)
        {
            if (id == exceptShardId)
            {
                continue;
            }

            // Null is not expected: a shard that leaves the state also leaves its hosts' Shards.
            var shard = state.FindShard(id);
            if (shard is null || IsListed(state, shard, worker.Id))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether a shard belongs to a deleted collection whose name another collection has taken since.</summary>
    public static bool IsSuperseded(IPlacementState state, Shard shard)
    {
        if (!shard.Retiring)
        {
            return false;
        }

        if (state.FindCollection(shard.Collection) is not { } currentCollection)
        {
            return false;
        }

        // The current collection's own shards can retire too, for example after a split. To rule them out, the shard
        // must predate that collection both by its time of retirement and by its id.
        var retiredBeforeCreation = shard.RetiringSinceUnixMs <= currentCollection.CreatedUnixMs;
        return retiredBeforeCreation && shard.Id < currentCollection.Routes.LowestShardId;
    }

    /// <summary>
    /// Runs when the cluster reaches <see cref="Level5.PromptDeletion"/>. Takes the shards that workers have
    /// already released out of their assignment lists.
    /// </summary>
    public static void HandleUpgrade(PlacementDraft draft)
    {
        foreach (var worker in draft.AllWorkers.ToArray())
        {
            // A search-only worker hosts no shards, but its list is made from all shards of the cluster.
            var hasRetiringShards = !worker.RetiringShards.IsEmpty;
            if (worker.IsSearchOnly || hasRetiringShards)
            {
                draft.MarkWorkerListChanged(worker.Id);
            }

            if (hasRetiringShards && draft.FindShard(worker.RetiringShards.Max) is { } newestRetiringShard)
            {
                LastShardKeeper.KeepIfLast(draft, newestRetiringShard, worker.Id);
            }
        }
    }

    /// <summary>Evaluates what a worker's heartbeat says about the retiring shards in its list.</summary>
    public static void ApplyHeartbeat(PlacementDraft draft, Worker workerBeforeHeartbeat, RecordHeartbeat heartbeat)
    {
        if (workerBeforeHeartbeat.LastShard is not null)
        {
            // This step stores the worker, so it must not lose what earlier steps of the heartbeat have changed.
            LastShardKeeper.ForgetIfReplaced(draft, draft.FindWorker(workerBeforeHeartbeat.Id)!);
        }

        if (!workerBeforeHeartbeat.RetiringShards.IsEmpty)
        {
            ShardRelease.ApplyHeartbeat(draft, workerBeforeHeartbeat, heartbeat);
        }
    }

    /// <summary>
    /// Removes the retiring shards that waited only for this worker. The caller must have stored it as unhealthy.
    /// </summary>
    public static void StopWaitingFor(PlacementDraft draft, Worker worker)
    {
        foreach (var id in worker.RetiringShards)
        {
            if (draft.FindShard(id) is { } shard)
            {
                RemoveUnlessAwaitingRelease(draft, shard);
            }
        }
    }

    /// <summary>Removes a retiring shard from the state, unless a healthy host has yet to release it.</summary>
    public static void RemoveUnlessAwaitingRelease(PlacementDraft draft, Shard shard)
    {
        if (IsWaitingForHealthyHost(draft, shard))
        {
            return;
        }

        // The shard now leaves the lists that no release has taken it out of, such as those of unhealthy hosts.
        foreach (var hostId in shard.Hosts)
        {
            var leavesListOnRemoval = IsListed(draft, shard, hostId);
            if (leavesListOnRemoval)
            {
                LastShardKeeper.KeepIfLast(draft, shard, hostId);
            }
        }

        LastShardKeeper.KeepIfLastInCluster(draft, shard);

        // The shard's folder may stay on the disks of the hosts that have not released it.
        LeftFolders.Record(draft, shard, shard.Hosts);
        draft.RemoveShard(shard);
        draft.MarkHostListsChanged(shard, requiresAction: true);
    }

    private static bool IsWaitingForHealthyHost(PlacementDraft draft, Shard shard)
    {
        foreach (var hostId in shard.Hosts)
        {
            if (!shard.ReleasedBy.Contains(hostId) && draft.FindWorker(hostId) is { Healthy: true })
            {
                return true;
            }
        }

        return false;
    }
}
