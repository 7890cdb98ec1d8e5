using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Assignments;

/// <summary>Decides whether a worker's assignment list has room for more shards.</summary>
public static partial class AssignmentListSize
{
    /// <summary>The maximum size of a list after new shards are added to it.</summary>
    internal const long MaxBytes = AnswerLimit.GrowthBytes;

    private const long MaxBytesOfAnyEntry = AnswerLimit.ClientBytes / ShardsThatAlwaysFit;

    /// <summary>Finds a worker whose list would become too long with new shards of a collection.</summary>
    /// <returns>The worker; null if every list stays within the limit.</returns>
    internal static Worker? FindWorkerOverLimit(
        PlacementDraft state, string collection, ImmutableArray<ReplicaSet> replicaSets)
    {
        var addedBytesByWorkerId = new SortedDictionary<ulong, long>();
        foreach (var set in replicaSets)
        {
            var bytes = EstimateEntry(state, collection, set.Replicas);
            foreach (var id in set.Replicas)
            {
                addedBytesByWorkerId[id] = addedBytesByWorkerId.GetValueOrDefault(id) + bytes;
            }
        }

        long? maxEntryBytes = null;
        foreach (var (id, addedBytes) in addedBytesByWorkerId)
        {
            if (state.FindWorker(id) is not { } worker)
            {
                continue;
            }

            // Summing a long list is slow, and most lists would fit even if all their entries were of the largest size.
            if (!HasShortList(worker))
            {
                maxEntryBytes ??= EstimateLargestActiveEntry(state);
                if (EstimateListAtMost(state, worker, maxEntryBytes.Value) + addedBytes <= MaxBytes)
                {
                    continue;
                }
            }

            // With very long names and addresses, even a short list may lack the room for a large collection.
            var isMeasured = state.FeatureLevel >= Level12.AnswerLimits
                && (MaxBytesOfAnyEntry * worker.Shards.Count) + addedBytes > MaxBytes;
            var listBytes = isMeasured ? SumEntries(state, worker) : EstimateList(state, worker);
            if (listBytes + addedBytes > MaxBytes)
            {
                return worker;
            }
        }

        return null;
    }

    /// <summary>An upper bound for the entry of any shard that is not retiring.</summary>
    internal static long EstimateLargestActiveEntry(PlacementDraft state)
    {
        var nameBytes = state.CollectionNames.Select(CountJsonBytes).DefaultIfEmpty().Max();
        var addressBytes = state.AllWorkers.Max(worker => worker.RaftAddress.Length);

        // Any other active shard has as many replicas as its factor.
        var unusualCounts = state.MisreplicatedShards.Select(id => state.FindShard(id)!.Replicas.Length);
        var replicaCount = unusualCounts.Append(CollectionRule.MaxReplicationFactor).Max();
        var mayHaveNodeIds = state.AllWorkers.Any(worker => worker.SupportsRejoin);
        var nodeIdBytes = mayHaveNodeIds ? EstimateNodeIds(state, replicaCount) : 0;
        return EstimateEntry(nameBytes, replicaCount, (long)replicaCount * addressBytes) + nodeIdBytes;
    }

    // A retiring shard is measured, because its collection may be gone.
    private static long EstimateListAtMost(IPlacementState state, Worker worker, long maxActiveEntryBytes) =>
        (maxActiveEntryBytes * worker.Shards.Count) + SumEntries(state, [.. worker.RetiringShards]);

    /// <summary>The bytes of a worker's current list that count towards <see cref="MaxBytes"/>.</summary>
    /// <remarks>
    /// A list of fewer than <see cref="ShardsThatAlwaysFit"/> shards counts as 0, which saves a scan of its shards.
    /// That is safe for a move or a split, which adds few entries.
    /// </remarks>
    internal static long EstimateList(IPlacementState state, Worker worker) =>
        HasShortList(worker) ? 0 : SumEntries(state, worker);
}
