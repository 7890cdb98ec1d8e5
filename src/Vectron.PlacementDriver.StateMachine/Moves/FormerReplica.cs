using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>
/// Forgets what the state knew of a worker's former replica. Those records go by worker id, so they would count for
/// the worker's new replica.
/// </summary>
internal static class FormerReplica
{
    /// <summary>Updates the worker in the draft, and returns the updated shard.</summary>
    public static Shard Forget(PlacementDraft draft, Shard shard, ulong workerId)
    {
        ForgetReports(draft, shard.Id, workerId);
        return shard.WithoutRecordsOfCopy(workerId) with
        {
            Outsiders = CopyRecords.NullIfEmpty((shard.Outsiders ?? []).RemoveAll(each => each.WorkerId == workerId)),
            PlacedByHand = CopyRecords.NullIfEmpty((shard.PlacedByHand ?? []).Remove(workerId)),
            Scrub = shard.Scrub?.Without(workerId),
        };
    }

    private static void ForgetReports(PlacementDraft draft, ulong shardId, ulong workerId)
    {
        if (draft.FindWorker(workerId) is not { } worker)
        {
            return;
        }

        var hungShardIds = worker.GetHungShardIds().Remove(shardId);
        draft.Put(RunningReplicas.WithoutStoppedShard(worker, shardId) with
        {
            Indexes = worker.Indexes?.RemoveAll(index => index.ShardId == shardId),
            UnreportedIndexes = worker.UnreportedIndexes?.Remove(shardId),
            ShardLoads = worker.ShardLoads.RemoveAll(load => load.ShardId == shardId),
            Lags = CopyRecords.NullIfEmpty((worker.Lags ?? []).RemoveAll(lag => lag.ShardId == shardId)),
            HungShards = hungShardIds.IsEmpty ? null : hungShardIds,
        });
    }
}
