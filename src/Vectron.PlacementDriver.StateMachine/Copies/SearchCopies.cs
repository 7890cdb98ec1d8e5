using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Copies;

/// <summary>
/// Tracks which copies on search-only workers count as complete, and chooses the replica that they copy from. Such a
/// worker gets only the writes that are made while it is connected, and loses them when it or a replica restarts.
/// None of this applies to workers with the Backfill capability.
/// </summary>
/// <remarks>
/// A copy starts to count if it is there before the shard's first write, or when an operator confirms it. It stops
/// counting at the next restart. <see cref="Shard.SearchCopies"/> stores the result:
/// <code>
/// null     the default rule: a copy counts if its worker has run since the shard's creation
/// [4, 7]   the copies of workers 4 and 7 count
/// []       no copy counts
/// </code>
/// </remarks>
internal static class SearchCopies
{
    // A search-only worker connects to a shard's leader once a list names that, so within one heartbeat.
    private const long ConnectMs = 6_000;

    /// <summary>The <see cref="Shard.SearchCopiesDueUnixMs"/> of a shard that gets its first leader now.</summary>
    public static long? FindDueTime(PlacementDraft draft) =>
        draft.FeatureLevel >= Level14.EmptySearchCopies && !draft.SearchOnlyWorkerIds.IsEmpty
            ? draft.ClockUnixMs + ConnectMs
            : null;

    /// <summary>Whether gateways may search a search-only worker's copy of a shard.</summary>
    public static bool IsRoutable(IPlacementState state, Shard shard, Worker worker) =>
        worker is { IsServing: true, IsDraining: false, MayBeStoppedForMaintenance: false }
        && !SearchOnlyChecks.IsAwaited(state, worker)
        && !(shard is not { ReshapeId: 0, SearchCopiesDueUnixMs: null } && LacksBackfill(worker))
        && !state.GetReplica(shard, worker).IsMarked
        && state.CopyRules.CanSearchCopyBeComplete(state, shard, worker);

    /// <summary>Whether a worker only searches, and gets no vector that is older than its connection.</summary>
    public static bool LacksBackfill(Worker worker) =>
        worker.IsSearchOnly && !worker.Capabilities.Contains(WorkerCapability.Backfill);

    /// <summary>Stops counting the copies of former successors, which lower levels took for unwritten.</summary>
    public static void ForgetCopiesOfSuccessors(PlacementDraft draft)
    {
        foreach (var id in draft.ShardIds)
        {
            var shard = draft.FindShard(id)!;
            if (shard.SearchCopies is { IsEmpty: false } && SplitLog.IsSuccessor(shard))
            {
                draft.Put(shard with { SearchCopies = [] });
            }
        }
    }

    /// <summary>Whether a search-only worker's copy counts as complete: it can have received all writes.</summary>
    public static bool CanBeComplete(IPlacementState state, Shard shard, Worker worker)
    {
        // A worker with the Backfill capability also fetches the vectors that were written before it connected.
        if (worker.Capabilities.Contains(WorkerCapability.Backfill))
        {
            return true;
        }

        if (shard.SearchCopies is { } listedIds)
        {
            return listedIds.Contains(worker.Id);
        }

        // The shard has no list, so the default rule applies.
        return state.GetReplica(shard, worker).HasWorkerRunSinceCreation;
    }

    /// <summary>Returns the shard with a search-only worker's copy counted as complete.</summary>
    public static Shard WithCopyCountedComplete(PlacementDraft draft, Shard shard, Worker worker)
    {
        var countsAlready = draft.CopyRules.CanSearchCopyBeComplete(draft, shard, worker);
        if (countsAlready)
        {
            return shard;
        }

        return shard with { SearchCopies = GetIdsByListOrDefaultRule(draft, shard).Add(worker.Id).Sort() };
    }

    // The result may include a removed worker. Such a worker stays in the list, because it can return with its old id.
    private static ImmutableArray<ulong> GetIdsByListOrDefaultRule(PlacementDraft draft, Shard shard)
    {
        if (shard.SearchCopies is { } listedIds)
        {
            return listedIds;
        }

        return draft.SearchOnlyWorkerIds.IsEmpty ? [] : GetIdsByDefaultRule(draft, shard);
    }

    private static ImmutableArray<ulong> GetIdsByDefaultRule(PlacementDraft draft, Shard shard) =>
        [.. draft.SearchOnlyWorkerIds.Where(id => draft.GetReplica(shard, id).HasWorkerRunSinceCreation)];

    /// <summary>
    /// Counts all search-only copies of a shard as complete if a replica's heartbeat shows that the shard was never
    /// written to. These copies cannot have missed a write.
    /// </summary>
    public static void ApplyHeartbeat(PlacementDraft draft, Worker sender)
    {
        if (draft.SearchOnlyWorkerIds.IsEmpty)
        {
            return;
        }

        foreach (var shardId in sender.ShardIds)
        {
            if (draft.FindShard(shardId) is not { Retiring: false } shard)
            {
                continue;
            }

            if (shard.SearchCopiesDueUnixMs is not null)
            {
                JudgeFirstWrites(draft, shard);
            }
            else if (ShowsShardIsUnwritten(draft, sender, shard))
            {
                CountAllCopiesAsComplete(draft, shard);
            }
        }
    }

    // Writes that come before the search-only workers have connected never reach them.
    private static void JudgeFirstWrites(PlacementDraft draft, Shard shard)
    {
        var isWritten = CopyProof.GetHighestAppliedIndex(draft, shard) != 0;
        if (!isWritten && draft.ClockUnixMs < shard.SearchCopiesDueUnixMs)
        {
            return;
        }

        var countedIds = GetIdsByListOrDefaultRule(draft, shard);
        var connectedIds = countedIds.RemoveAll(id => isWritten || !IsConnected(draft, draft.FindWorker(id)));
        draft.Put(shard with
        {
            SearchCopies = connectedIds.Length == countedIds.Length ? shard.SearchCopies : connectedIds,
            SearchCopiesDueUnixMs = null,
        });
    }

    private static bool IsConnected(PlacementDraft draft, Worker? worker) =>
        draft.FeatureLevel < Level14.EmptySearchCopies
        || (worker is { IsServing: true, IsSuspect: false }
            && draft.ClockUnixMs - worker.RegisteredUnixMs >= ConnectMs);

    private static bool ShowsShardIsUnwritten(PlacementDraft draft, Worker sender, Shard shard)
    {
        // A basic worker never reports writes. A search-only worker learns of a successor only once that is full.
        var isSuccessor = shard.IsForming || SplitLog.IsSuccessor(shard);
        if (sender.IsBasic || (isSuccessor && draft.FeatureLevel >= Level14.EmptySearchCopies))
        {
            return false;
        }

        // The sender must have run the shard since its creation, because a restarted replica also reports no writes.
        var replica = draft.GetReplica(shard, sender);
        var hasSeenNoWrite = replica is { IsInitialMember: true, AppliedIndex: 0, HasWorkerRunSinceCreation: true };
        return hasSeenNoWrite && CopyProof.WasNeverWrittenTo(draft, shard);
    }

    private static void CountAllCopiesAsComplete(PlacementDraft draft, Shard shard)
    {
        var updated = shard;
        foreach (var workerId in draft.SearchOnlyWorkerIds)
        {
            var worker = draft.FindWorker(workerId)!;
            updated = IsConnected(draft, worker) ? WithCopyCountedComplete(draft, updated, worker) : updated;
        }

        if (!ReferenceEquals(updated, shard))
        {
            draft.Put(updated);
        }
    }

    /// <summary>Stops counting the search-only copies that a worker's restart may have left incomplete.</summary>
    /// <param name="draft">The state.</param>
    /// <param name="worker">The worker as it was before the restart.</param>
    public static void HandleRestart(PlacementDraft draft, Worker worker)
    {
        // A search-only worker may have a copy of any shard.
        var shardIds = worker.IsSearchOnly ? draft.ShardIds : worker.ShardIds;
        foreach (var shardId in shardIds)
        {
            if (draft.FindShard(shardId) is { } shard)
            {
                StopCountingAfterRestart(draft, shard, worker);
            }
        }
    }

    private static void StopCountingAfterRestart(PlacementDraft draft, Shard shard, Worker restarted)
    {
        if (restarted.IsSearchOnly && shard.SearchCopies is { } listedIds && listedIds.Contains(restarted.Id))
        {
            // Only the worker's own copy stops counting. Without a list, the default rule already excludes it.
            draft.Put(shard with { SearchCopies = listedIds.Remove(restarted.Id) });
        }
        else if (shard.Replicas.Contains(restarted.Id))
        {
            StopCountingAllCopies(draft, shard);
        }
    }

    private static void StopCountingAllCopies(PlacementDraft draft, Shard shard)
    {
        var countedIds = GetIdsByListOrDefaultRule(draft, shard);
        if (!countedIds.IsEmpty)
        {
            draft.Put(shard with { SearchCopies = [] });
        }
    }

    /// <summary>
    /// The replica that search-only workers copy from. This is the leader, unless the leader may be incomplete and
    /// another replica is complete. The result must depend only on the shard, because assignment lists are cached.
    /// </summary>
    public static ulong FindCopySource(IPlacementState state, Shard shard)
    {
        var hasLeader = shard.LeaderId != 0;
        if (!hasLeader || IsAtWorstInDoubt(state, shard, shard.LeaderId))
        {
            return shard.LeaderId;
        }

        foreach (var id in shard.Replicas)
        {
            if (IsAtWorstInDoubt(state, shard, id))
            {
                return id;
            }
        }

        return shard.LeaderId;
    }

    private static bool IsAtWorstInDoubt(IPlacementState state, Shard shard, ulong workerId) =>
        state.GetReplica(shard, workerId).Reason <= CopyReason.Doubt;
}
