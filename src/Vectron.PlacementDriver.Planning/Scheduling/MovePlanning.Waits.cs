using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Scheduling;

// Finds the reason why a shard's move must wait. A null result means that the move need not wait.
internal sealed partial class MovePlanning
{
    /// <summary>
    /// An optional move only places an intact shard better. This method returns why it must wait. A wait for the move
    /// limit is also counted in <see cref="ThrottledMoveCount"/>.
    /// </summary>
    public Wait? FindWaitAndCountThrottled(Shard shard)
    {
        if (FindWaitUntilIdleAndLive(shard) is { } wait)
        {
            return wait;
        }

        if (shard.Replicas.Length != shard.ReplicationFactor)
        {
            return new Wait(WaitReason.NotIntact, shard);
        }

        return IsHalfOfClusterLimitReached ? RecordWaitForLimit(shard) : null;
    }

    /// <summary>Returns the reason to wait if the shard is busy or any replica is not live; otherwise null.</summary>
    public Wait? FindWaitUntilIdleAndLive(Shard shard)
    {
        if (!CanPlanMove(shard))
        {
            return new Wait(WaitReason.Busy, shard);
        }

        foreach (var replica in Snapshot.GetReplicas(shard))
        {
            if (!replica.IsLive)
            {
                return ExplainReplicaNotLive(shard, replica);
            }
        }

        return null;
    }

    private Wait ExplainReplicaNotLive(Shard shard, Replica replica)
    {
        if (!Snapshot.HasLiveMajority(shard))
        {
            return new Wait(WaitReason.NoMajority, shard);
        }

        var reason = replica.IsDead ? WaitReason.NotIntact : WaitReason.NotDeadYet;
        return new Wait(reason, shard, replica.WorkerId);
    }

    private Wait? FindWaitToStart(Shard shard, MoveKind kind, ulong sourceId, bool hasTarget)
    {
        if (Learners.FindObstacleToStart(Snapshot, shard, sourceId, hasTarget) is { } learnerObstacle)
        {
            return new Wait(WaitReason.Learner, shard, sourceId, kind) { Obstacle = learnerObstacle.ToAdvice() };
        }

        // The source replica must stay if its replacement might be empty. A copy repair has stricter checks of its own.
        if (kind != MoveKind.CopyRepair && !Snapshot.CopyRules.MayReplace(Snapshot, shard, kind, sourceId, target: null))
        {
            return new Wait(WaitReason.CopyKept, shard, sourceId, kind);
        }

        var isUnasked = kind is MoveKind.Rebalance or MoveKind.Rule;
        if (isUnasked && IsKeptByPlanAlone(shard, sourceId))
        {
            var obstacle = MessageCode.RepairMayLoseWrites.With(sourceId, shard.Id, shard.Collection);
            return new Wait(WaitReason.Disputed, shard, sourceId, kind) { Obstacle = obstacle.ToAdvice() };
        }

        if (hasTarget && !IsForecast && FindAwaitedOutsider(shard, sourceId, isUnasked) is not 0 and var outsiderId)
        {
            return new Wait(WaitReason.Outsider, shard, outsiderId, kind);
        }

        // A forecast looks past an index that is merely unknown, because the leader's next heartbeat ends that wait.
        var indexObstacle = IsForecast
            ? LeaderIndexRule.FindNeedForWrite(Snapshot, shard, hasTarget)
            : LeaderIndexRule.FindObstacle(Snapshot, shard, hasTarget);
        if (indexObstacle is not null)
        {
            return new Wait(WaitReason.LeaderIndex, shard, sourceId, kind);
        }

        // A recent change of a worker's location or size may be a mistake, so the moves that it causes wait.
        if (FindRecentlyChangedWorker(shard, kind, sourceId) is { } changedId)
        {
            return new Wait(WaitReason.WorkerChanged, shard, changedId);
        }

        return null;
    }

    // A new voter beside a replica that is outside its group would stop the shard until it has its copy. A learner
    // would not, and a stranded source is removed first, but not unasked. The removal of a dead source never waits.
    private ulong FindAwaitedOutsider(Shard shard, ulong sourceId, bool isUnasked)
    {
        if (shard.Outsiders is null)
        {
            return 0;
        }

        var source = Snapshot.GetReplica(shard, sourceId);
        if (sourceId != 0 && source.IsAbsent)
        {
            return source.IsLive && isUnasked ? sourceId : 0;
        }

        return source is { StaysOutside: true, LoopsWhileDraining: false } && !Learners.CanGroupTakeOne(Snapshot, shard)
            ? sourceId
            : shard.Replicas.FirstOrDefault(id => Snapshot.GetReplica(shard, id) is { IsLive: true, IsAbsent: true });
    }

    private ulong? FindRecentlyChangedWorker(Shard shard, MoveKind kind, ulong sourceId)
    {
        foreach (var id in shard.Replicas)
        {
            var mayHaveCausedMove = kind switch
            {
                MoveKind.Rule => id == sourceId,
                MoveKind.Rebalance => true, // The spread over zones and racks depends on all replicas.
                _ => false,
            };
            if (mayHaveCausedMove && WorkerChange.AreMovesOnHold(Snapshot, Snapshot.Workers[id]))
            {
                return id;
            }
        }

        return null;
    }
}
