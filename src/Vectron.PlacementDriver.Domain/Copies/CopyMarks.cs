using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>
/// Rules for copies that a scrub has marked because they lack vectors. The rules apply regardless of
/// <c>trust_replicas</c>. A mark can block the removal of a replica but never triggers one, because a marked replica
/// may still hold vectors that no other replica has.
/// </summary>
internal static class CopyMarks
{
    /// <summary>Returns the worker id of a shard's first marked replica; 0 for none.</summary>
    public static ulong FindMarkedReplica(Shard shard)
    {
        foreach (var id in shard.GetMarkedWorkerIds())
        {
            if (shard.Replicas.Contains(id))
            {
                return id;
            }
        }

        return 0;
    }

    /// <summary>
    /// Whether the marks allow a replica to be removed. While a shard has a marked replica, a replica may be removed
    /// in only two cases: its disk is lost, or it is marked itself and another replica holds all the vectors.
    /// </summary>
    public static bool CanRemoveReplica(IPlacementState state, Shard shard, ulong workerId)
    {
        if (FindMarkedReplica(shard) == 0 || state.FindWorker(workerId) is not { IsRetired: false })
        {
            return true;
        }

        foreach (var id in state.GetReplica(shard, workerId).IsMarked ? shard.Replicas : [])
        {
            if (state.IsComplete(shard, id) && state.FindWorker(id) is { IsRetired: false })
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Explains why the marks prevent a replica's removal; null if they do not.</summary>
    public static CodedMessage? FindObstacleToRemoval(IPlacementState state, Shard shard, ulong workerId) =>
        CanRemoveReplica(state, shard, workerId) ? null : MessageCode.ShardHasMarkedReplica.With(FindMarkedReplica(shard), shard.Id);
}
