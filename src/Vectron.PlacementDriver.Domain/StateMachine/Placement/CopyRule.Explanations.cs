using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Legacy;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Placement;

// Explains why a replica is kept.
internal static partial class CopyRule
{
    /// <summary>Explains why <see cref="MayReplace"/> does not allow a replica to be replaced.</summary>
    public static CodedMessage ExplainWhyKept(IPlacementState state, Shard shard, ulong workerId)
    {
        var replica = state.GetReplica(shard, workerId);
        var obstacle = FindMarkObstacle(state, shard, workerId) ?? SurplusRule.FindObstacle(replica);
        if (obstacle is not null)
        {
            return obstacle;
        }

        if (!IsAtMostLevel3(state) && HasSurplus(shard))
        {
            var provenCount = RemovalTable.CountProvenOthers(replica);
            return MessageCode.TooFewProvenCopies.With(shard.Id, workerId, provenCount, shard.ReplicationFactor);
        }

        return MessageCode.CopyUnproven.With(shard.Id);
    }

    /// <summary>Explains why a scrub's marks prevent a replica's removal; null if they do not.</summary>
    public static CodedMessage? FindMarkObstacle(IPlacementState state, Shard shard, ulong workerId)
    {
        if (!IsKeptForMark(state, shard, workerId))
        {
            return null;
        }

        return !IsAtMostLevel4(state) && AreAllMarked(state, shard)
            ? MessageCode.AllReplicasMarked.With(shard.Id)
            : MessageCode.ShardHasMarkedReplica.With(shard.FindMarkedReplica(), shard.Id);
    }

    /// <summary>
    /// Whether scrubs have marked every replica whose disk is not lost. Refilling one replica from another would then
    /// overwrite vectors that only the refilled replica holds.
    /// </summary>
    public static bool AreAllMarked(IPlacementState state, Shard shard)
    {
        var hasMarkedReplica = shard.FindMarkedReplica() != 0;
        return hasMarkedReplica && !HasUnmarkedReplicaWithDisk(state, shard);
    }

    private static bool HasSurplus(Shard shard)
    {
        // During a move, the shard may have both the source and the target. That extra replica is not surplus.
        var isMovingToTarget = shard.Move is { HasTarget: true };
        return shard.Replicas.Length > shard.ReplicationFactor && !isMovingToTarget;
    }

    private static bool IsKeptForMark(IPlacementState state, Shard shard, ulong workerId)
    {
        if (IsAtMostLevel3(state))
        {
            return !Level3CopyRule.DoMarksAllowRemoval(state, shard, workerId);
        }

        // The table checks the marks before it looks at the replacement, so any rating gives the same answer.
        var replica = state.GetReplica(shard, workerId);
        return RemovalTable.Decide(replica, Replacement.None) == RemovalVerdict.KeptForMark;
    }

    private static bool HasUnmarkedReplicaWithDisk(IPlacementState state, Shard shard) =>
        state.GetReplicas(shard).Any(replica => replica is { IsMarked: false, IsDiskLost: false });
}
