using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Scheduling;

// Tells whether a shard may get a move in this plan, or why it must wait.
internal sealed partial class MovePlanning
{
    /// <summary>
    /// Whether automatic balancing may make a move. It must not move a replica that an operator placed. Nor may it use
    /// the shard's last spare worker if that worker has just joined, because a coming drain may need it as its target.
    /// </summary>
    public bool MayBalance(Shard shard, ulong sourceId, Worker target) =>
        !WasPlacedByHand(shard, sourceId)
        && !NewcomerWait.DelaysMove(Snapshot, Context.GetMatchingWorkers(shard), shard, target);

    /// <summary>Whether this plan has a move for a shard.</summary>
    public bool IsPlanned(Shard shard) => plannedShardIds.Contains(shard.Id);

    /// <summary>Whether a shard has a move in this plan or in progress. Another move must wait for it.</summary>
    public bool HasPendingMove(Shard shard) => IsPlanned(shard) || shard.IsMoving;

    /// <summary>Whether a shard has neither a pending move nor another obstacle, such as a reshape.</summary>
    public bool CanPlanMove(Shard shard) => !IsPlanned(shard) && MoveStartRule.FindObstacle(Snapshot, shard) is null;

    /// <summary>Whether a new replica of a shard would be complete.</summary>
    public bool CanCopySafely(ulong shardId) => canCopySafely.IsTrueFor(shardId);

    /// <summary>Returns the reason to wait if the shard is busy or any replica is not live; otherwise null.</summary>
    public Wait? CheckIdleAndFullyLive(Shard shard)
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

    /// <summary>
    /// Returns why an optional move must wait; null if it may start. Such a move only places an intact shard better.
    /// A wait for the move limit is also counted in <see cref="ThrottledMoveCount"/>.
    /// </summary>
    public Wait? FindAndCountOptionalMoveWait(Shard shard)
    {
        if (Snapshot.FeatureLevel < FeatureLevels.PlacementFixes)
        {
            return new Wait(WaitReason.FeatureLevel, shard);
        }

        if (CheckIdleAndFullyLive(shard) is { } wait)
        {
            return wait;
        }

        if (shard.Replicas.Length != shard.ReplicationFactor)
        {
            return new Wait(WaitReason.NotIntact, shard);
        }

        return IsOptionalMoveLimitReached ? RecordWaitForLimit(shard) : null;
    }

    /// <summary>Whether a silent worker has only lost contact with the driver, and still serves its shards.</summary>
    public bool IsCutOff(ulong workerId) => isCutOff.IsTrueFor(workerId);

    private Wait ExplainReplicaNotLive(Shard shard, Replica replica)
    {
        if (Snapshot.CountLiveReplicas(shard) <= shard.Replicas.Length / 2)
        {
            return new Wait(WaitReason.NoMajority, shard);
        }

        var reason = replica.IsDead ? WaitReason.NotIntact : WaitReason.NotDeadYet;
        return new Wait(reason, shard, replica.WorkerId);
    }

    private Wait? FindWaitForSource(Shard shard, MoveKind kind, ulong sourceId)
    {
        // The source replica must stay if its replacement might be empty.
        if (!CopyRule.MayReplace(Snapshot, shard, kind, sourceId, target: null))
        {
            return new Wait(WaitReason.CopyKept, shard, sourceId, kind);
        }

        // A recent change of a worker's location or size may be a mistake, so the moves that it causes wait.
        if (FindRecentlyChangedWorker(shard, kind, sourceId) is { } changedId)
        {
            return new Wait(WaitReason.WorkerChanged, shard, changedId);
        }

        return null;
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

    // A witness is a worker that still names the silent worker as the leader of a shard.
    private bool ComputeIsCutOff(ulong workerId) => MoveObstacle.FindWorkerStillFollowing(Snapshot, workerId) != 0;

    private bool ComputeCanCopySafely(ulong shardId) =>
        Snapshot.FindShard(shardId) is { } shard && !CopyRule.NewReplicaMayBeEmpty(Snapshot, shard);

    private static bool WasPlacedByHand(Shard shard, ulong workerId) => shard.PlacedByHand?.Contains(workerId) == true;
}
