using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Domain.Shards;

/// <summary>Removes a shard from the workers, for example after a split or the deletion of its collection.</summary>
/// <remarks>
/// <para>A worker deletes a shard that is missing from its assignment list. But gateways may still have cached routes
/// to the shard, so it is removed in steps:</para>
/// <list type="number">
/// <item>The shard's epoch is raised, which invalidates the cached routes. The shard stays in the lists.</item>
/// <item>Each worker "releases" the shard by reporting the new epoch, and the shard leaves that worker's list. If a
/// worker does not run the shard, its release is assumed after a timeout.</item>
/// <item>Once all healthy hosts have released the shard, it leaves the state. No tombstone is needed: an allocated id
/// without a shard means that the shard was deleted.</item>
/// </list>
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
        if (state.FeatureLevel < FeatureLevels.PromptDeletion)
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
        // The order of the search does not affect the result.
        var idsNewestFirst = worker.Shards.Reverse();
        foreach (var id in idsNewestFirst)
        {
            if (id == exceptShardId)
            {
                continue;
            }

            // An id that has no shard in the state counts as listed.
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
    /// Runs when the cluster reaches <see cref="FeatureLevels.PromptDeletion"/>. Takes the shards that workers have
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
                draft.MarkListChanged(worker.Id);
            }

            if (hasRetiringShards && draft.FindShard(worker.RetiringShards.Max) is { } newestRetiringShard)
            {
                SetLastShardIfNoOtherIsListed(draft, newestRetiringShard, worker.Id);
            }
        }
    }

    /// <summary>Evaluates what a worker's heartbeat says about the retiring shards in its list.</summary>
    public static void ApplyHeartbeat(PlacementDraft draft, Worker worker, RecordHeartbeat heartbeat)
    {
        if (worker.LastShard is not null)
        {
            var currentWorker = draft.FindWorker(worker.Id)!;
            ForgetLastShardIfReplaced(draft, currentWorker);
        }

        if (worker.RetiringShards.IsEmpty)
        {
            return;
        }

        ReleaseShardsAtNewEpoch(draft, worker, heartbeat);
        ReleaseTimedOutShards(draft, worker, heartbeat);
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
        if (draft.FeatureLevel < FeatureLevels.PromptDeletion)
        {
            return;
        }

        var getsEmptyList = draft.Freeze is not null || worker.AreAssignmentsWithheld;
        if (getsEmptyList)
        {
            return;
        }

        if (HasListedShard(draft, worker))
        {
            draft.Put(worker with { LastShard = null });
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

    private static void ReleaseTimedOutShards(PlacementDraft draft, Worker worker, RecordHeartbeat heartbeat)
    {
        // A running shard needs no timeout, because it will report the new epoch. But a basic worker reports no epochs.
        SortedSet<ulong> shardsThatReportEpochs = worker.IsBasic ? [] : new(heartbeat.RunningShards);
        foreach (var id in worker.RetiringShards)
        {
            if (shardsThatReportEpochs.Contains(id))
            {
                continue;
            }

            var shard = draft.FindShard(id);
            if (shard is null || !HasReleaseTimedOut(draft, worker, shard))
            {
                continue;
            }

            // A worker that does not run the shard leaves its folder on disk. A basic worker may still run the shard.
            if (!worker.IsBasic)
            {
                LeftFolders.Record(draft, shard, [worker.Id]);
            }

            Release(draft, shard, worker.Id);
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
        if (!IsListed(draft, released, workerId))
        {
            SetLastShardIfNoOtherIsListed(draft, released, workerId);
            draft.MarkListChanged(workerId);
        }

        RemoveIfReleased(draft, released);
    }

    private static void RemoveIfReleased(PlacementDraft draft, Shard shard)
    {
        if (IsWaitingForHealthyHost(draft, shard))
        {
            return;
        }

        foreach (var hostId in shard.Hosts)
        {
            if (IsListed(draft, shard, hostId))
            {
                SetLastShardIfNoOtherIsListed(draft, shard, hostId);
            }
        }

        if (draft.ShardCount == 1 && draft.FeatureLevel >= FeatureLevels.NonEmptyAssignmentLists)
        {
            // This is the cluster's last shard. Search-only workers keep it, so that their lists are not empty.
            foreach (var id in draft.SearchOnlyWorkerIds)
            {
                draft.Put(draft.FindWorker(id)! with { LastShard = shard });
            }
        }

        // The shard's folder may stay on the hosts' disks. Record skips the hosts that have released the shard.
        LeftFolders.Record(draft, shard, shard.Hosts);
        draft.RemoveShard(shard);
        draft.MarkListsChanged(shard, requiresAction: true);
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

    private static void SetLastShardIfNoOtherIsListed(PlacementDraft draft, Shard shard, ulong workerId)
    {
        if (draft.FeatureLevel < FeatureLevels.NonEmptyAssignmentLists)
        {
            return;
        }

        var worker = draft.FindWorker(workerId);
        if (worker is null || worker.Shards.IsEmpty)
        {
            return;
        }

        if (!HasListedShard(draft, worker, exceptShardId: shard.Id))
        {
            draft.Put(worker with { LastShard = shard });
        }
    }
}
