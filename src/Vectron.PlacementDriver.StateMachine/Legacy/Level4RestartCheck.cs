using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Legacy;

/// <summary>Finds out, below feature level 5, which replicas of a restarted worker have fallen far behind.</summary>
/// <remarks>
/// The worker's registration saves its indexes in <see cref="Worker.EarlierIndexes"/>. A later heartbeat finishes the
/// check: it compares them with the indexes of the other replicas. In between, <see cref="Worker.HasJustRestarted"/> is
/// true.
/// </remarks>
internal static class Level4RestartCheck
{
    // Heartbeats come every 5 s, so this delay gives the other members of the worker's shards time to report.
    private const long DelayMs = 10_000;

    /// <summary>The indexes that a worker's replicas had applied before it restarted; null if unknown.</summary>
    public static ImmutableArray<ReplicaIndex>? GetIndexesBeforeRestart(PlacementDraft draft, Worker worker)
    {
        // The indexes that a previous restart saved are kept until they have been checked.
        if (worker.EarlierIndexes is { } uncheckedIndexes)
        {
            return uncheckedIndexes;
        }

        if (worker.Indexes is null)
        {
            return null;
        }

        var indexes = ImmutableArray.CreateBuilder<ReplicaIndex>(worker.Shards.Count);
        foreach (var id in worker.Shards)
        {
            if (draft.FindShard(id) is { } shard
                && Level4Progress.FindLastWriteIndex(draft, worker, shard) is { } appliedIndex)
            {
                indexes.Add(new ReplicaIndex(id, appliedIndex));
            }
        }

        return indexes.Count == 0 ? null : indexes.ToImmutable();
    }

    /// <summary>Whether a worker has restarted, and has run long enough for its check to be finished.</summary>
    public static bool IsDue(PlacementDraft draft, Worker worker)
    {
        var uptimeMs = draft.ClockUnixMs - worker.RegisteredUnixMs;
        return worker.HasJustRestarted && uptimeMs >= DelayMs;
    }

    /// <summary>Distrusts a restarted worker's replicas that are far behind, and clears its earlier indexes.</summary>
    public static void Finish(PlacementDraft draft, Worker worker)
    {
        var earlierIndexes = worker.EarlierIndexes!.Value;
        foreach (var (shardId, appliedIndex) in earlierIndexes)
        {
            Level4Distrust.DistrustIfFarBehind(draft, worker.Id, shardId, appliedIndex);
        }

        var indexes = MergeIndexes(draft, worker, earlierIndexes);
        draft.Put(draft.FindWorker(worker.Id)! with { EarlierIndexes = null, Indexes = indexes });
    }

    // A restarted worker reports no index for a shard until the next write. Until then, keep the index from before the
    // restart, unless the replica was so far behind that a snapshot has probably replaced its data.
    private static ImmutableArray<ReplicaIndex> MergeIndexes(
        PlacementDraft draft, Worker worker, ImmutableArray<ReplicaIndex> earlierIndexes)
    {
        var kept = earlierIndexes.Where(index => ShouldKeepEarlierIndex(draft, worker, index));
        var reported = worker.Indexes ?? [];
        return [.. kept.Concat(reported).OrderBy(index => index.ShardId)];
    }

    private static bool ShouldKeepEarlierIndex(PlacementDraft draft, Worker worker, ReplicaIndex earlier)
    {
        var isOnlyKnownIndex = earlier.Applied > 0 && ReplicaIndexes.Find(worker.Indexes, earlier.ShardId) == 0;
        if (!isOnlyKnownIndex)
        {
            return false;
        }

        var shard = draft.FindShard(earlier.ShardId);
        return shard is not null && !Level4Guess.MayNeedSnapshot(draft, shard, worker.Id, earlier.Applied);
    }
}
