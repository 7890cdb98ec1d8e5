using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Copies;

// Explains why a replica is kept.
internal partial class CopyRules
{
    /// <summary>Explains why <see cref="MayReplace"/> does not allow a replica to be replaced.</summary>
    public virtual CodedMessage ExplainWhyKept(IPlacementState state, Shard shard, ulong workerId)
    {
        var replica = state.GetReplica(shard, workerId);
        var obstacle = RepairMoves.FindObstacleToRemoval(replica, Replacement.None)
            ?? FindMarkObstacle(state, shard, workerId)
            ?? SurplusRule.FindObstacle(replica);
        if (obstacle is not null)
        {
            return obstacle;
        }

        if (HasSurplus(shard))
        {
            var provenCount = RemovalTable.CountProvenOthers(replica);
            return MessageCode.TooFewProvenCopies.With(shard.Id, workerId, provenCount, shard.ReplicationFactor);
        }

        var isLedByMarkedCopy = state.GetReplica(shard, shard.LeaderId).IsOutvoted
            && CopyProof.HaveAllFullSnapshots(state, shard);
        return isLedByMarkedCopy && state.FeatureLevel >= Level13.CopyRepairs
            ? MessageCode.MarkedLeaderWouldSend.With(shard.LeaderId, shard.Id, shard.Collection)
            : MessageCode.CopyUnproven.With(shard.Id);
    }

    /// <summary>Explains why the findings of scrubs or counts prevent a removal; null if they do not.</summary>
    public virtual CodedMessage? FindMarkObstacle(IPlacementState state, Shard shard, ulong workerId)
    {
        var verdict = RemovalTable.Decide(state.GetReplica(shard, workerId), Replacement.None);
        if (verdict == RemovalVerdict.KeptForDispute)
        {
            return AreAllMarked(state, shard)
                ? MessageCode.AllReplicasMarked.With(shard.Id)
                : MessageCode.RepairMayLoseWrites.With(workerId, shard.Id, shard.Collection);
        }

        if (verdict == RemovalVerdict.KeptForLeader)
        {
            return MessageCode.MarkedLeaderWouldSend.With(shard.LeaderId, shard.Id, shard.Collection);
        }

        if (!IsKeptForMark(state, shard, workerId))
        {
            return null;
        }

        return AreAllMarked(state, shard)
            ? MessageCode.AllReplicasMarked.With(shard.Id)
            : MessageCode.ShardHasMarkedReplica.With(shard.FindMarkedReplica(), shard.Id);
    }

    /// <summary>Whether scrubs have marked every replica whose disk is not lost.</summary>
    public static bool AreAllMarked(IPlacementState state, Shard shard)
    {
        var hasMarkedReplica = shard.FindMarkedReplica() != 0;
        return hasMarkedReplica && !HasUnmarkedReplicaWithDisk(state, shard);
    }

    /// <summary>Whether a scrub's marks prevent a replica's removal.</summary>
    protected virtual bool IsKeptForMark(IPlacementState state, Shard shard, ulong workerId)
    {
        // The table checks the marks before it looks at the replacement, so any rating gives the same answer.
        var replica = state.GetReplica(shard, workerId);
        return RemovalTable.Decide(replica, Replacement.None) == RemovalVerdict.KeptForMark;
    }

    private static bool HasSurplus(Shard shard)
    {
        // During a move, the shard may have both the source and the target. That extra replica is not surplus.
        var isMovingToTarget = shard.Move is { HasTarget: true };
        return shard.Replicas.Length > shard.ReplicationFactor && !isMovingToTarget;
    }

    private static bool HasUnmarkedReplicaWithDisk(IPlacementState state, Shard shard) =>
        state.GetReplicas(shard).Any(replica => replica is { IsMarked: false, IsDiskLost: false });
}
