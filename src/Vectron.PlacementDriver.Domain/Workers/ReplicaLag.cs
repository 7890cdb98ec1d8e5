using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Workers;

/// <summary>Whether a replica is far behind the others of its shard.</summary>
public static class ReplicaLag
{
    /// <summary>Finds the applied index of a replica that is behind another one by at least the length of a compacted log.</summary>
    /// <returns>Null when it is not that far behind, or when its index is unknown.</returns>
    public static ulong? Find(PlacementSnapshot state, Shard shard, Worker worker)
    {
        var applied = ReplicaIndexes.Find(worker.Indexes, shard.Id);
        return applied != 0 && CopyProof.HighestIndex(state, shard, exceptId: worker.Id) >= applied + CopyProof.CompactedFrom ? applied : null;
    }
}
