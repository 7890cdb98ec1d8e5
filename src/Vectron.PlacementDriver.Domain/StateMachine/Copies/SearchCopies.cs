using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>
/// Tracks which copies on search-only workers can be complete. Such a worker gets only the writes that are made while
/// it is connected, and loses them when it or a replica restarts. So its copy can be complete only if it was there
/// before the shard's first write or an operator has confirmed it, and nobody has restarted since.
/// </summary>
internal static class SearchCopies
{
    /// <summary>Whether gateways may search a search-only worker's copy of a shard.</summary>
    public static bool IsRoutable(IPlacementState state, Shard shard, Worker worker) =>
        worker is { IsServing: true, IsDraining: false, MayBeStoppedForMaintenance: false }
        && !state.GetReplica(shard, worker).IsMarked
        && CanBeComplete(state, shard, worker);

    /// <summary>Whether a search-only worker can have received all writes to a shard.</summary>
    public static bool CanBeComplete(IPlacementState state, Shard shard, Worker worker)
    {
        // A worker with the Backfill capability also fetches the vectors that were written before it connected.
        if (state.FeatureLevel < FeatureLevels.SearchCopies || worker.Capabilities.Contains(WorkerCapability.Backfill))
        {
            return true;
        }

        // A shard stores a list only once the default no longer holds, which is that a copy counts if its worker has
        // run since the shard was created. So an empty list, unlike null, means that no copy counts.
        return shard.SearchCopies is { } workerIds
            ? workerIds.Contains(worker.Id)
            : state.GetReplica(shard, worker).HasRunSinceCreation;
    }

    /// <summary>
    /// The replica that search-only workers copy from. This is the leader, unless the leader may be incomplete and
    /// another replica is complete. The result must depend only on the shard and the feature level, because assignment
    /// lists are cached.
    /// </summary>
    public static ulong FindCopySource(IPlacementState state, Shard shard)
    {
        if (shard.LeaderId == 0 || state.FeatureLevel < FeatureLevels.CompleteCopies || CanBeSource(shard.LeaderId))
        {
            return shard.LeaderId;
        }

        foreach (var id in shard.Replicas)
        {
            if (CanBeSource(id))
            {
                return id;
            }
        }

        return shard.LeaderId;

        bool CanBeSource(ulong id) => state.GetReplica(shard, id).Reason <= CopyReason.Doubt;
    }

    /// <summary>Returns the shard with a search-only worker's copy counted as complete.</summary>
    public static Shard WithCopy(PlacementDraft draft, Shard shard, Worker worker) =>
        CanBeComplete(draft, shard, worker) ? shard : shard with { SearchCopies = GetWorkerIds(draft, shard).Add(worker.Id).Sort() };

    /// <summary>
    /// Counts all search-only copies of a shard as complete if a replica's heartbeat shows that the shard was never
    /// written to. These copies cannot have missed a write.
    /// </summary>
    public static void ApplyHeartbeat(PlacementDraft draft, Worker sender)
    {
        if (draft.FeatureLevel < FeatureLevels.SearchCopies || draft.SearchOnlyWorkerIds.IsEmpty || sender.IsBasic)
        {
            return;
        }

        foreach (var shardId in sender.Shards)
        {
            // The sender must have run the shard since its creation, because a restarted replica also reports no
            // writes.
            if (draft.FindShard(shardId) is not { Retiring: false } shard
                || draft.GetReplica(shard, sender) is not { IsInitialMember: true, AppliedIndex: 0, HasRunSinceCreation: true }
                || !CopyProof.WasNeverWrittenTo(draft, shard))
            {
                continue;
            }

            var updated = shard;
            foreach (var workerId in draft.SearchOnlyWorkerIds)
            {
                updated = WithCopy(draft, updated, draft.FindWorker(workerId)!);
            }

            if (!ReferenceEquals(updated, shard))
            {
                draft.Put(updated);
            }
        }
    }

    /// <summary>
    /// Stops counting search-only copies as complete after a worker restarts. A search-only worker's restart affects
    /// its own copies. Any other worker's restart affects all search-only copies of that worker's shards.
    /// </summary>
    public static void HandleRestart(PlacementDraft draft, Worker before)
    {
        // Do this even if no search-only worker is listed, because a removed one can return with its old id.
        if (draft.FeatureLevel < FeatureLevels.SearchCopies)
        {
            return;
        }

        foreach (var shardId in before.IsSearchOnly ? draft.ShardIds : [.. before.Shards])
        {
            if (draft.FindShard(shardId) is not { } shard)
            {
                continue;
            }

            if (before.IsSearchOnly && shard.SearchCopies?.Contains(before.Id) == true)
            {
                draft.Put(shard with { SearchCopies = shard.SearchCopies.Value.Remove(before.Id) });
            }
            else if (shard.Replicas.Contains(before.Id) && !GetWorkerIds(draft, shard).IsEmpty)
            {
                draft.Put(shard with { SearchCopies = [] });
            }
        }
    }

    /// <summary>
    /// Runs when the cluster reaches the feature level that tracks search-only copies. If a replica has restarted since
    /// its shard was created, no search-only copy of that shard counts as complete.
    /// </summary>
    public static void HandleUpgrade(PlacementDraft draft)
    {
        foreach (var shardId in draft.SearchOnlyWorkerIds.IsEmpty ? [] : draft.ShardIds)
        {
            var shard = draft.FindShard(shardId)!;
            if (draft.GetReplicas(shard).Any(replica => replica is { Worker: not null, HasRunSinceCreation: false }))
            {
                draft.Put(shard with { SearchCopies = [] });
            }
        }
    }

    // Returns the search-only workers whose copies count as complete. If the shard stores no such list, these are the
    // workers that have run since the shard was created.
    private static ImmutableArray<ulong> GetWorkerIds(PlacementDraft draft, Shard shard) =>
        shard.SearchCopies ?? (draft.SearchOnlyWorkerIds.IsEmpty ? [] : FindWorkersSinceCreation(draft, shard));

    private static ImmutableArray<ulong> FindWorkersSinceCreation(PlacementDraft draft, Shard shard) =>
        [.. draft.SearchOnlyWorkerIds.Where(id => draft.GetReplica(shard, id).HasRunSinceCreation)];
}
