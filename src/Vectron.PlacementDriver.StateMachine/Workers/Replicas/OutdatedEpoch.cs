using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Workers.Replicas;

/// <summary>
/// A shard that a worker runs at a lower epoch than its assignment list has. That is normal for one heartbeat after a
/// change. If it lasts, the worker ignores its lists.
/// </summary>
/// <param name="ShardId">The shard.</param>
/// <param name="Epoch">The epoch that the worker reports, at least 1.</param>
/// <param name="SinceUnixMs">When that report was first found to be outdated, by the cluster clock.</param>
public sealed record OutdatedEpoch(ulong ShardId, ulong Epoch, long SinceUnixMs)
{
    /// <summary>Returns the worker's record after a heartbeat; null if all its epochs are current.</summary>
    internal static OutdatedEpoch? Find(PlacementDraft draft, Worker before, Worker after, RecordHeartbeat heartbeat)
    {
        if (draft.FeatureLevel < Level8.IgnoredLists || !ListDelivery.Decide(draft, after).GetsList)
        {
            return null;
        }

        // A worker got no lists while it was silent, so its time starts again.
        var known = before.IsServing ? before.OutdatedEpoch : null;
        OutdatedEpoch? first = null;
        foreach (var report in heartbeat.Progress)
        {
            if (!IsOutdated(draft, after, report))
            {
                continue;
            }

            // The record stays the same while its report does, so that these heartbeats need no log entry.
            if (known is not null && known.ShardId == report.ShardId && known.Epoch == report.ShardEpoch)
            {
                return known;
            }

            first ??= new OutdatedEpoch(report.ShardId, report.ShardEpoch, draft.ClockUnixMs);
        }

        return first;
    }

    private static bool IsOutdated(PlacementDraft draft, Worker worker, ShardProgressReport report)
    {
        if (report.ShardEpoch == 0 || draft.FindShard(report.ShardId) is not { } shard)
        {
            return false;
        }

        // A worker remembers the epochs of shards that it has stopped, so only those of running shards count.
        return report.ShardEpoch < shard.Epoch
            && shard.IsHost(worker.Id)
            && ShardRetirement.IsListed(draft, shard, worker.Id)
            && !draft.GetReplica(shard, worker).IsStopped;
    }
}
