using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>
/// Rules for copies that a scrub has marked because they lack vectors. They hold whatever <c>trust_replicas</c> says. A mark only ever
/// keeps replicas in place: a marked replica may still hold vectors that no other has.
/// </summary>
internal static class CopyMarks
{
    /// <summary>The first marked replica of a shard; 0 for none.</summary>
    public static ulong FindReplica(Shard shard)
    {
        foreach (var id in shard.MarkedCopies ?? [])
        {
            if (shard.Replicas.Contains(id))
            {
                return id;
            }
        }

        return 0;
    }

    /// <summary>
    /// Whether the marks allow a replica to leave. While a shard has a marked replica, only lost disks leave it, and marked replicas as
    /// long as a complete one stays.
    /// </summary>
    public static bool MayLeave(IPlacementState state, Shard shard, ulong workerId)
    {
        if (FindReplica(shard) == 0 || state.FindWorker(workerId) is not { IsRetired: false })
        {
            return true;
        }

        foreach (var id in shard.IsMarkedOn(workerId) ? shard.Replicas : [])
        {
            if (CopyRule.IsComplete(state, shard, id) && state.FindWorker(id) is { IsRetired: false })
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Explains why the marks keep a replica in its shard; null when they do not.</summary>
    public static CodedMessage? FindObstacleToLeaving(IPlacementState state, Shard shard, ulong workerId) =>
        MayLeave(state, shard, workerId) ? null : MessageCode.ShardHasMarkedReplica.With(FindReplica(shard), shard.Id);
}
