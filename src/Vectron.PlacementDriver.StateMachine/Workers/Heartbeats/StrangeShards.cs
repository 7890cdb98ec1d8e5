using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Restoring;

namespace Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

/// <summary>Detects shards that a worker runs although they were never assigned to that worker.</summary>
internal static class StrangeShards
{
    /// <summary>Returns the lowest id of a strange shard among the worker's running shards; 0 for none.</summary>
    public static ulong FindLowestId(PlacementDraft draft, Worker worker, ImmutableArray<ulong> runningShards)
    {
        ulong? lowestId = null;
        foreach (var id in runningShards)
        {
            var isLowestSoFar = lowestId is null || id < lowestId.Value;
            if (isLowestSoFar && !MayRun(draft, worker, id))
            {
                lowestId = id;
            }
        }

        if (lowestId is null)
        {
            return 0;
        }

        // A faulty worker may report the invalid shard id 0. That id is returned as 1, because 0 would mean "none".
        return Math.Max(lowestId.Value, 1);
    }

    private static bool MayRun(PlacementDraft draft, Worker worker, ulong shardId)
    {
        if (worker.Hosts(shardId))
        {
            return true;
        }

        var wasIdIssued = shardId >= LostShards.Of(draft).FirstId && shardId < draft.NextShardId;
        if (!wasIdIssued)
        {
            return false;
        }

        // A search-only worker copies shards without being their host.
        if (worker.IsSearchOnly)
        {
            return true;
        }

        if (draft.FindShard(shardId) is { } shard)
        {
            // A worker may not yet have dropped a shard that moved away.
            return shard.IsFormerHost(worker.Id);
        }

        // A worker may not yet have dropped a deleted shard. But a restore skips a range of ids, and an unknown shard
        // in that range may have been created after the backup was taken.
        var wasDeleted = !IdRange.Contains(draft.SkippedShardIds, shardId);
        return wasDeleted;
    }
}
