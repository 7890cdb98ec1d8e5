using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Freezing;

/// <summary>Records the epochs at which workers run their shards, during the freeze after a restore.</summary>
internal static class EpochReports
{
    public static void Record(PlacementDraft draft, RecordHeartbeat heartbeat)
    {
        var senderId = heartbeat.WorkerId;
        var epochsByShardId = GetEpochsOfRunningShards(heartbeat);
        var assignedShardIds = draft.FindWorker(senderId)?.Shards ?? [];
        foreach (var shardId in assignedShardIds)
        {
            if (draft.FindShard(shardId) is not { Retiring: false } shard)
            {
                continue;
            }

            // The epoch is 0 if the sender reports none.
            var epoch = epochsByShardId.GetValueOrDefault(shardId);
            if (shard.Replicas.Contains(senderId) && shard.GetReportedEpoch(senderId) != epoch)
            {
                draft.Put(WithReportedEpoch(shard, senderId, epoch));
            }
        }
    }

    // A worker remembers the epochs of shards that it has stopped, so only those of running shards count.
    private static SortedDictionary<ulong, ulong> GetEpochsOfRunningShards(RecordHeartbeat heartbeat)
    {
        var running = new SortedSet<ulong>(heartbeat.RunningShards);
        var epochs = new SortedDictionary<ulong, ulong>();
        foreach (var report in heartbeat.Progress.Where(report => running.Contains(report.ShardId)))
        {
            epochs[report.ShardId] = Math.Max(report.ShardEpoch, epochs.GetValueOrDefault(report.ShardId));
        }

        return epochs;
    }

    // ReportedEpochs has one epoch for each replica, in the order of the replicas.
    private static Shard WithReportedEpoch(Shard shard, ulong senderId, ulong epoch)
    {
        ulong GetEpoch(ulong workerId) => workerId == senderId ? epoch : shard.GetReportedEpoch(workerId);
        return shard with { ReportedEpochs = [.. shard.Replicas.Select(GetEpoch)] };
    }
}
