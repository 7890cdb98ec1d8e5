using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Workers.Replicas;

/// <summary>Detects replicas that are far behind the other replicas of their shard.</summary>
public static class ReplicaLag
{
    /// <summary>
    /// Returns the applied index of a replica that is at least <see cref="CopyProof.CompactionStartIndex"/> entries behind
    /// another replica.
    /// </summary>
    /// <returns>Null when the replica is not that far behind, or when its index is unknown.</returns>
    public static ulong? FindLaggingIndex(PlacementSnapshot state, Shard shard, Worker worker)
    {
        var applied = ReplicaIndexes.Find(worker.Indexes, shard.Id);
        return applied != 0 && CopyProof.GetHighestAppliedIndex(state, shard, exceptId: worker.Id) >= applied + CopyProof.CompactionStartIndex ? applied : null;
    }
}
