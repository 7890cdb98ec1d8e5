using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Planning.Scheduling.Fixes;

/// <summary>Plans the move that removes or replaces one dead replica of a shard.</summary>
internal static class ShardRepair
{
    /// <summary>For a shard whose replicas are not all live, repairs the first replica that may be removed.</summary>
    /// <returns>Why no move can start now; null if a move was planned.</returns>
    public static Wait? Plan(MovePlanning planning, Shard shard, int liveCount)
    {
        var deadCount = 0;
        ulong? firstRemovableId = null;
        Wait? firstWait = null;
        foreach (var workerId in shard.Replicas.Sort())
        {
            if (planning.Snapshot.IsLive(shard, workerId))
            {
                continue;
            }

            if (!planning.Snapshot.IsDead(shard, workerId))
            {
                firstWait ??= new Wait(WaitReason.NotDeadYet, shard, workerId);
                continue;
            }

            if (planning.IsCutOff(workerId))
            {
                // The replica only seems dead: its worker has lost contact with the driver, but still serves it.
                firstWait ??= new Wait(WaitReason.CutOff, shard, workerId);
                continue;
            }

            // The replica is really dead. It counts as such even if it has to be kept.
            deadCount++;

            if (FindReasonToKeepDeadReplica(planning.Snapshot, shard, workerId) is { } reasonToKeep)
            {
                firstWait ??= new Wait(reasonToKeep, shard, workerId);
                continue;
            }

            firstRemovableId ??= workerId;
        }

        if (firstRemovableId is not { } sourceId)
        {
            return firstWait;
        }

        // A learner goes before any voter. One that is live and must stay gets its vote, and the repair waits for that.
        if (shard.LearnerId is { } learnerId && planning.Snapshot.IsDead(shard, learnerId))
        {
            sourceId = learnerId;
        }
        else if (shard.LearnerId is { } surplusId && shard.Replicas.Length > shard.ReplicationFactor)
        {
            var reason = MessageCode.ShardHasLearner.With(shard.Id, surplusId);
            return planning.RemoveReplicaOrWait(shard, MoveKind.Trim, surplusId, reason);
        }

        return RemoveOrReplace(planning, shard, sourceId, liveCount, deadCount);
    }

    private static WaitReason? FindReasonToKeepDeadReplica(PlacementSnapshot snapshot, Shard shard, ulong workerId)
    {
        if (!snapshot.CopyRules.MayReplace(snapshot, shard, MoveKind.Repair, workerId, target: null))
        {
            // The worker's disk may hold vectors that a new replica would not get, and a removed member cannot rejoin.
            return WaitReason.CopyKept;
        }

        // If the shard has only just regained its majority after an outage, this worker may be about to return too.
        var isInGracePeriod = GracePeriod.FindEndUnixMs(snapshot, shard, workerId) != 0;
        return isInGracePeriod ? WaitReason.GracePeriod : null;
    }

    private static Wait? RemoveOrReplace(
        MovePlanning planning, Shard shard, ulong sourceId, int liveCount, int deadCount)
    {
        var explanation = MessageCode.PlanDeadReplica.With(sourceId, liveCount, shard.Replicas.Length);
        if (deadCount > 1)
        {
            // Dead replicas are removed until only one is left. A later plan replaces that one.
            var reason = MessageCode.PlanMoreDead.With(explanation, deadCount);
            return planning.RemoveReplicaOrWait(shard, MoveKind.Repair, sourceId, reason);
        }

        if (shard.Replicas.Length > shard.ReplicationFactor)
        {
            var reason = MessageCode.PlanFewerWanted.With(explanation, shard.ReplicationFactor);
            return planning.RemoveReplicaOrWait(shard, MoveKind.Repair, sourceId, reason);
        }

        // This move replaces the replica: it adds a new one and removes the source.
        return planning.AddReplicaOrWait(shard, MoveKind.Repair, sourceId, explanation);
    }
}
