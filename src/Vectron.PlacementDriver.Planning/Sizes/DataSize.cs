using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.Planning.Sizes;

/// <summary>How much one or more shards hold. Every size that people are shown comes from here.</summary>
/// <param name="Vectors">The number of vectors. Each counts once, however many replicas it has.</param>
/// <param name="Bytes">The size of their components, without ids, metadata, indexes and logs.</param>
public readonly record struct DataSize(long Vectors, long Bytes)
{
    /// <summary>Whether any worker reports sizes. If none does, there is no need to look at the shards.</summary>
    public static bool IsAnyReported(PlacementSnapshot snapshot) =>
        snapshot.Workers.Values.Any(worker => !worker.ShardLoads.IsEmpty);

    /// <summary>The size of a shard, by the median of its replicas' reports; null if none has reported.</summary>
    public static DataSize? Of(PlacementSnapshot snapshot, Shard shard)
    {
        // A replica that is still being filled would make a shard with one other replica seem empty.
        var fillingId = shard.Move is { Phase: MovePhase.Adding or MovePhase.CatchingUp } move ? move.TargetId : 0;
        return ReplicaSize.FindVectorCount(snapshot, shard, fillingId) is { } vectors
            ? new DataSize(vectors, LoadMap.GetBytes(shard, vectors))
            : null;
    }

    /// <summary>The sum over the shards that serve a collection; null if the size of any is unknown.</summary>
    public static DataSize? Of(PlacementSnapshot snapshot, Collection collection) =>
        Of(collection, shardId => Of(snapshot, snapshot.Shards[shardId]));

    /// <summary>Sums up a collection, given a way to find the sizes of its shards.</summary>
    internal static DataSize? Of(Collection collection, Func<ulong, DataSize?> findShard)
    {
        var sum = new DataSize();
        foreach (var shardId in collection.Routes.ShardIds)
        {
            if (findShard(shardId) is not { } size)
            {
                return null;
            }

            sum = sum.Plus(size);
        }

        return sum;
    }

    /// <summary>Adds two sizes. A million shards with absurd reports would overflow the bytes, so those stop.</summary>
    internal DataSize Plus(DataSize other) =>
        new(Vectors + other.Vectors, Bytes + Math.Min(other.Bytes, long.MaxValue - Bytes));
}
