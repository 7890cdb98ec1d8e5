using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Sizes;

/// <summary>The vectors that a worker holds, and their bytes.</summary>
public static class WorkerSize
{
    /// <summary>
    /// Sums a worker's own counts, or else those of the shard's other replicas. Null if none of its shards has any.
    /// </summary>
    public static DataSize? Of(PlacementSnapshot snapshot, Worker worker)
    {
        var ids = worker.IsSearchOnly ? worker.ShardLoads.Select(load => load.ShardId) : worker.ShardIds;
        var shards = ids.Select(snapshot.FindShard).OfType<Shard>().Where(shard => !shard.Retiring);
        var (sum, isEmpty) = ((DataSize?)null, !worker.IsSearchOnly);
        foreach (var shard in shards)
        {
            isEmpty = false;
            if ((worker.CountVectors(shard.Id) ?? ReplicaSize.FindVectorCount(snapshot, shard)) is { } vectors)
            {
                sum = new DataSize(vectors, LoadMap.GetBytes(shard, vectors)).Plus(sum ?? default);
            }
        }

        return isEmpty ? new DataSize() : sum;
    }
}
