using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

/// <summary>Detects shards that a worker runs although they were never assigned to that worker.</summary>
internal static class StrangeShards
{
    /// <summary>Returns the lowest id of a strange shard among the worker's running shards; 0 for none.</summary>
    public static ulong FindLowestId(PlacementDraft draft, Worker worker, RecordHeartbeat heartbeat)
    {
        SortedSet<ulong>? strangeIds = null;
        foreach (var id in heartbeat.RunningShards)
        {
            if (!MayRun(draft, worker, id))
            {
                (strangeIds ??= []).Add(id);
            }
        }

        if (strangeIds is null)
        {
            return 0;
        }

        strangeIds.ExceptWith(FindForgottenTargets(draft, worker, heartbeat));

        // A faulty worker may report the invalid shard id 0. That id is returned as 1, because 0 would mean "none".
        return strangeIds.Count == 0 ? 0 : Math.Max(strangeIds.Min, 1);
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

    // A restore forgets the moves that began after the backup, and a target that waited for its turn runs on. It may
    // drop that replica, because the group is known not to have it, and it has neither met a leader nor got a write.
    private static IEnumerable<ulong> FindForgottenTargets(
        PlacementDraft draft, Worker worker, RecordHeartbeat heartbeat)
    {
        var reportsIndexes = worker.Protocol != WorkerProtocol.Basic;
        if (draft.FeatureLevel < Level13.VerifiedGroups || draft.Freeze is not null || !reportsIndexes)
        {
            return [];
        }

        return heartbeat.RunningShards
            .Where(id => draft.FindShard(id) is { WasRestoredOrImported: true, IsGroupUnverified: null })
            .Except(heartbeat.Progress.Where(report => report.AppliedIndex > 0).Select(report => report.ShardId))
            .Except(heartbeat.Leaders.Where(report => report.LeaderId != 0).Select(report => report.ShardId));
    }
}
