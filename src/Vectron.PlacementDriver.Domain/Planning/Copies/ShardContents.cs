using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>What the driver knows about the vectors in a shard's replicas without a scrub.</summary>
public static class ShardContents
{
    /// <summary>Whether the shard is known never to have held a vector.</summary>
    public static bool WasNeverWritten(IPlacementState state, Shard shard) => CopyProof.WasNeverWrittenTo(state, shard);

    /// <summary>
    /// Whether every replica that has its disk is known to be complete. Without full snapshots even a proven replica is
    /// not: it can miss writes in ways that no heartbeat shows.
    /// </summary>
    public static bool AreKnownComplete(IPlacementState state, Shard shard) =>
        WasNeverWritten(state, shard)
        || (!shard.NeedsScrub && shard.Replicas.All(id =>
            state.GetReplica(shard, id) is { IsDiskLost: true } or { Worker: { HasFullSnapshots: true, HasJustRestarted: false }, Reason: CopyReason.None }));
}
