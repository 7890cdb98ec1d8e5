using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>Explains what a move is waiting for.</summary>
public static class MoveObstacle
{
    /// <summary>Finds what blocks the next step of a move.</summary>
    /// <param name="state">The state.</param>
    /// <param name="shard">A shard of that state with a move in progress.</param>
    /// <returns>
    /// The reason; null if the next heartbeat from the shard's leader will trigger the step. In the Adding, CatchingUp
    /// and Removing phases, the move is waiting for a worker's report, so there is always a reason.
    /// </returns>
    public static CodedMessage? Find(IPlacementState state, Shard shard) => shard.Move switch
    {
        null => MessageCode.NoMoveUnderWay.With(),
        { Phase: MovePhase.Starting } move => ObsoleteMoves.FindReason(state, shard) ?? FindAddObstacle(state, shard, move),
        { Phase: MovePhase.Adding } move => MessageCode.WaitsForMember.With(shard.LeaderId, move.TargetId, shard.Epoch),
        { Phase: MovePhase.CatchingUp } move => DescribeCatchUp(move),
        { Phase: MovePhase.RemovalDue } move =>
            FindRemovalRisk(state, shard, move) ?? RouteGrace.FindObstacle(state, shard, move) ?? FindLeaderObstacle(state, shard),
        { } move => MessageCode.WaitsForRemoval.With(move.SourceId, shard.Epoch),
    };

    /// <summary>
    /// Checks whether a silent worker is still running, by looking for a witness. A witness is a live replica that
    /// reports the silent worker as its shard's leader. If there is a witness, the silent worker has merely lost
    /// contact with the driver. That worker still serves all its shards, including those that it does not lead.
    /// </summary>
    /// <returns>
    /// The witness's worker id; 0 if there is no witness. Also 0 if the given worker is not silent or is retired.
    /// </returns>
    internal static ulong FindLivenessWitness(IPlacementState state, ulong workerId)
    {
        if (state.FindWorker(workerId) is not { Healthy: false, IsRetired: false } worker)
        {
            return 0;
        }

        foreach (var id in worker.Shards)
        {
            if (state.FindShard(id) is { } shard
                && shard.LeaderId == workerId
                && FindWitnessInShard(state, shard, workerId) is var witnessId and not 0)
            {
                return witnessId;
            }
        }

        return 0;
    }

    /// <summary>Explains why removing the source now could cost the shard its majority or its data; null if it is safe.</summary>
    internal static CodedMessage? FindRemovalRisk(IPlacementState state, Shard shard, ShardMove move)
    {
        var replicas = shard.Replicas;
        if (!replicas.Contains(move.SourceId) || replicas.Length == 1)
        {
            // The source has no replica of this shard, or has the only one.
            return MessageCode.NoReplicaToSpare.With(move.SourceId);
        }

        var isSourceLive = state.IsLive(shard, move.SourceId);
        if (move.RemovesFirst && !state.IsDead(shard, move.SourceId))
        {
            return isSourceLive
                ? MessageCode.SourceBack.With(move.SourceId)
                : MessageCode.SourceNotDown.With(move.SourceId);
        }

        if (!isSourceLive && FindLivenessWitness(state, move.SourceId) is var witnessId and not 0)
        {
            // The source is still running, and has only lost contact with the driver.
            return MessageCode.SourceCutOff.With(witnessId, move.SourceId);
        }

        var otherLiveCount = 0;
        foreach (var id in replicas)
        {
            otherLiveCount += id != move.SourceId && HasRecentHeartbeat(state, shard, id) ? 1 : 0;
        }

        // A majority of the group must be live both before and after the removal.
        var liveCount = otherLiveCount + (isSourceLive ? 1 : 0);
        var hasMajorityBefore = liveCount > replicas.Length / 2;
        var hasMajorityAfter = otherLiveCount > (replicas.Length - 1) / 2;
        if (!hasMajorityBefore || !hasMajorityAfter)
        {
            return MessageCode.NoLiveMajority.With(replicas.Length, liveCount);
        }

        var obstacle = CopyRule.FindObstacleToLeaving(state, shard, move) ?? FindMajorityObstacle(state, shard, move);
        if (obstacle is not null || !isSourceLive)
        {
            return obstacle;
        }

        // The source is live. Without it, the shard must still have as many live replicas as when the move began, or as
        // many as its replication factor.
        var requiredLiveCount = Math.Min(move.LiveAtStart, shard.ReplicationFactor);
        return otherLiveCount < requiredLiveCount
            ? MessageCode.TooFewWithoutSource.With(move.SourceId, otherLiveCount, requiredLiveCount)
            : FindRecentRestartObstacle(state, shard, move);
    }

    private static ulong FindWitnessInShard(IPlacementState state, Shard shard, ulong workerId)
    {
        foreach (var replica in state.GetReplicas(shard))
        {
            if (replica.WorkerId != workerId && replica.IsLive && replica.LeaderView == workerId)
            {
                return replica.WorkerId;
            }
        }

        return 0;
    }

    private static CodedMessage? FindAddObstacle(IPlacementState state, Shard shard, ShardMove move)
    {
        var target = state.FindWorker(move.TargetId);
        var isSuspect = target is { IsSuspect: true } && state.FeatureLevel >= FeatureLevels.Participation;
        if (target is not { IsServing: true } || isSuspect)
        {
            return MessageCode.TargetSilent.With(move.TargetId);
        }

        // RunningSinceUnixMs is 0 until a heartbeat during this move reports the shard as running.
        if (move.GetEvidence(move.TargetId).RunningSinceUnixMs == 0)
        {
            return MessageCode.TargetNotRunning.With(move.TargetId);
        }

        foreach (var replicaId in shard.Replicas)
        {
            if (!HasRecentHeartbeat(state, shard, replicaId) || move.GetEvidence(replicaId).RunningSinceUnixMs == 0)
            {
                return MessageCode.ReplicaSilent.With(replicaId);
            }

            // The source is exempt, so that a worker that is cut off from its groups can be drained.
            if (replicaId != move.SourceId && !CountsAsTakingPart(state.GetReplica(shard, replicaId)))
            {
                return MessageCode.ReplicaTakesNoPart.With(replicaId);
            }
        }

        return FindLeaderObstacle(state, shard);
    }

    // A replica is removed only if a majority of the remaining members take part in the group, and have reported since
    // the removal became due. Being live is not enough: a member counts as live for half a minute after its death, and
    // meanwhile the group may depend on the vote of the source, even if the source is silent.
    private static CodedMessage? FindMajorityObstacle(IPlacementState state, Shard shard, ShardMove move)
    {
        var remainingCount = shard.Replicas.Length - 1;
        if (state.FeatureLevel >= FeatureLevels.Participation)
        {
            var count = state.GetReplicas(shard).Count(replica => replica.TakesPart, exceptId: move.SourceId);
            if (count <= remainingCount / 2)
            {
                return MessageCode.TooFewTakePart.With(count, remainingCount, move.SourceId);
            }
        }

        bool WasHeardInThisPhase(Replica replica) => CountsAsTakingPart(replica)
            && replica.Worker!.LastHeartbeatUnixMs >= move.PhaseSinceUnixMs
            && move.GetEvidence(replica.WorkerId).RunningSinceUnixMs != 0;

        var heardCount = state.GetReplicas(shard).Count(WasHeardInThisPhase, exceptId: move.SourceId);
        return heardCount > remainingCount / 2 || state.FeatureLevel < FeatureLevels.ProvenRemovals
            ? null
            : MessageCode.MembersNotHeardSinceMove.With(heardCount, remainingCount, move.SourceId);
    }

    private static bool CountsAsTakingPart(in Replica replica) =>
        replica.State.FeatureLevel >= FeatureLevels.Participation ? replica.TakesPart : replica.IsLive;

    // Before a membership change, also check the time of the worker's last heartbeat. The Healthy flag can be outdated,
    // because a newly elected driver leader may not have noticed yet that the worker is silent.
    private static bool HasRecentHeartbeat(IPlacementState state, Shard shard, ulong workerId) =>
        state.IsLive(shard, workerId)
        && state.ClockUnixMs - state.FindWorker(workerId)!.LastHeartbeatUnixMs <= state.Settings.UnhealthyAfterMs;

    // A restarted worker may have come back with an empty disk, and the driver cannot tell. So no live replica is
    // removed until that worker has caught up or enough time has passed.
    private static CodedMessage? FindRecentRestartObstacle(IPlacementState state, Shard shard, ShardMove move)
    {
        // The highest index is 0 if no member reports its progress. The fixed catch-up time then applies.
        var requiredUptimeMs = move.GetHighestMemberIndex() == 0 ? state.Settings.CatchUpWaitMs : state.Settings.CatchUpIdleMs;
        foreach (var id in shard.Replicas)
        {
            if (id == move.SourceId || state.FindWorker(id) is not { } worker)
            {
                continue;
            }

            var uptimeMs = state.ClockUnixMs - worker.RegisteredUnixMs;
            if (uptimeMs < requiredUptimeMs && !move.HasReachedCatchUpGoal(id))
            {
                // This worker started recently, and has not yet shown that it has caught up.
                return MessageCode.NewcomerUnproven.With(id, uptimeMs / 1000);
            }
        }

        return null;
    }

    private static CodedMessage? FindLeaderObstacle(IPlacementState state, Shard shard)
    {
        if (state.FindWorker(shard.LeaderId) is not { IsServing: true } leader)
        {
            return MessageCode.NoServingLeader.With();
        }

        if (BasicWorkers.FindObstacle(state, shard) is { } basicWorkerObstacle)
        {
            return basicWorkerObstacle;
        }

        // A worker gets no assignments while it runs a shard that was never assigned to it (StrangeShardId), or while
        // it reports a state newer than the driver's (ShowsLaterState).
        if (leader.StrangeShardId != 0)
        {
            return MessageCode.LeaderWithoutList.With(leader.Id, leader.StrangeShardId);
        }

        if (leader.ShowsLaterState == true)
        {
            return MessageCode.WorkerShowsLaterState.With(leader.Id);
        }

        var changesInProgress = 0;
        foreach (var id in leader.MovingShards)
        {
            var other = state.FindShard(id);
            if (other is { Move.Phase: MovePhase.Adding or MovePhase.Removing } && other.LeaderId == leader.Id)
            {
                changesInProgress++;
            }
        }

        return changesInProgress < state.Settings.MaxMovesPerLeader
            ? null
            : MessageCode.LeaderBusy.With(leader.Id, changesInProgress);
    }

    private static CodedMessage DescribeCatchUp(ShardMove move)
    {
        var targetEvidence = move.GetEvidence(move.TargetId);
        if (targetEvidence.RunningSinceUnixMs == 0)
        {
            return MessageCode.CatchUpNotRunning.With(move.TargetId);
        }

        // If no member reports its progress, there is no catch-up goal. The target then gets a fixed time to catch up.
        return move.CatchUpGoal == 0
            ? MessageCode.CatchUpByTime.With(move.TargetId)
            : MessageCode.CatchUpProgress.With(move.TargetId, targetEvidence.AppliedIndex, move.CatchUpGoal);
    }
}
