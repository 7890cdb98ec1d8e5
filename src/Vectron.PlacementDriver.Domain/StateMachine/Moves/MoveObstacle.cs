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
    public static CodedMessage? Find(IPlacementState state, Shard shard)
    {
        if (shard.Move is not { } move)
        {
            return MessageCode.NoMoveUnderWay.With();
        }

        return move.Phase switch
        {
            MovePhase.Starting => ObsoleteMoves.FindReason(state, shard) ?? FindAddObstacle(state, shard, move),
            MovePhase.Adding => MessageCode.WaitsForMember.With(shard.LeaderId, move.TargetId, shard.Epoch),
            MovePhase.CatchingUp => DescribeCatchUp(move),
            MovePhase.RemovalDue => FindRemovalRisk(state, shard, move)
                ?? RouteGrace.FindObstacle(state, shard, move)
                ?? FindLeaderObstacle(state, shard),

            // The only phase left is Removing.
            _ => MessageCode.WaitsForRemoval.With(move.SourceId, shard.Epoch),
        };
    }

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
            var shard = state.FindShard(id);
            if (shard is null || shard.LeaderId != workerId)
            {
                continue;
            }

            var witnessId = FindWitnessInShard(state, shard, leaderId: workerId);
            if (witnessId != 0)
            {
                return witnessId;
            }
        }

        return 0;
    }

    private static ulong FindWitnessInShard(IPlacementState state, Shard shard, ulong leaderId)
    {
        foreach (var replica in state.GetReplicas(shard))
        {
            var isLiveFollower = replica.WorkerId != leaderId && replica.IsLive;
            if (isLiveFollower && replica.LeaderView == leaderId)
            {
                return replica.WorkerId;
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
        return FindSourceObstacle(state, shard, move, isSourceLive)
            ?? FindRiskToGroup(state, shard, move, isSourceLive);
    }

    private static CodedMessage? FindSourceObstacle(
        IPlacementState state, Shard shard, ShardMove move, bool isSourceLive)
    {
        if (move.RemovesFirst && !state.IsDead(shard, move.SourceId))
        {
            // Only a dead source may be removed before its replacement is added.
            return isSourceLive
                ? MessageCode.SourceBack.With(move.SourceId)
                : MessageCode.SourceNotDown.With(move.SourceId);
        }

        if (!isSourceLive)
        {
            var witnessId = FindLivenessWitness(state, move.SourceId);
            if (witnessId != 0)
            {
                // The source is still running, and has only lost contact with the driver.
                return MessageCode.SourceCutOff.With(witnessId, move.SourceId);
            }
        }

        return null;
    }

    // The group must keep its vectors, and a majority that is live, takes part, and has reported in this phase.
    private static CodedMessage? FindRiskToGroup(IPlacementState state, Shard shard, ShardMove move, bool isSourceLive)
    {
        var otherLiveCount = CountLiveOthers(state, shard, move.SourceId);
        var obstacle = FindLiveMajorityObstacle(shard, otherLiveCount, isSourceLive)
            ?? CopyRule.FindObstacleToLeaving(state, shard, move)
            ?? FindParticipationObstacle(state, shard, move)
            ?? FindUnheardMembersObstacle(state, shard, move);
        if (obstacle is not null)
        {
            return obstacle;
        }

        if (isSourceLive)
        {
            return FindRedundancyObstacle(shard, move, otherLiveCount) ?? FindRecentRestartObstacle(state, shard, move);
        }

        return null;
    }

    private static int CountLiveOthers(IPlacementState state, Shard shard, ulong sourceId)
    {
        var count = 0;
        foreach (var id in shard.Replicas)
        {
            if (id != sourceId && IsLiveAndRecentlyHeard(state, shard, id))
            {
                count++;
            }
        }

        return count;
    }

    private static bool IsLiveAndRecentlyHeard(IPlacementState state, Shard shard, ulong workerId)
    {
        if (!state.IsLive(shard, workerId))
        {
            return false;
        }

        // A newly elected driver leader may not have noticed yet that the worker is silent.
        var silenceMs = state.ClockUnixMs - state.FindWorker(workerId)!.LastHeartbeatUnixMs;
        return silenceMs <= state.Settings.UnhealthyAfterMs;
    }

    // A majority of the group must be live both before and after the removal.
    private static CodedMessage? FindLiveMajorityObstacle(Shard shard, int otherLiveCount, bool isSourceLive)
    {
        var memberCount = shard.Replicas.Length;
        var liveCount = isSourceLive ? otherLiveCount + 1 : otherLiveCount;
        var hasMajorityBefore = IsMajority(liveCount, memberCount);
        var hasMajorityAfter = IsMajority(otherLiveCount, memberCount - 1);
        return hasMajorityBefore && hasMajorityAfter ? null : MessageCode.NoLiveMajority.With(memberCount, liveCount);
    }

    private static bool IsMajority(int count, int memberCount) => count > memberCount / 2;

    // A majority of the remaining members must take part in the group.
    private static CodedMessage? FindParticipationObstacle(IPlacementState state, Shard shard, ShardMove move)
    {
        if (state.FeatureLevel < FeatureLevels.Participation)
        {
            return null;
        }

        var remainingCount = shard.Replicas.Length - 1;
        var takingPartCount = state.GetReplicas(shard).Count(replica => replica.TakesPart, exceptId: move.SourceId);
        return IsMajority(takingPartCount, remainingCount)
            ? null
            : MessageCode.TooFewTakePart.With(takingPartCount, remainingCount, move.SourceId);
    }

    // A majority of the remaining members must have reported since the removal became due. A member counts as live for
    // half a minute after its death, and meanwhile the group may depend on the vote of the source, even a silent one.
    private static CodedMessage? FindUnheardMembersObstacle(IPlacementState state, Shard shard, ShardMove move)
    {
        if (state.FeatureLevel < FeatureLevels.ProvenRemovals)
        {
            return null;
        }

        var remainingCount = shard.Replicas.Length - 1;
        var heardCount = state.GetReplicas(shard).Count(WasHeardInThisPhase, exceptId: move.SourceId);
        return IsMajority(heardCount, remainingCount)
            ? null
            : MessageCode.MembersNotHeardSinceMove.With(heardCount, remainingCount, move.SourceId);

        bool WasHeardInThisPhase(Replica replica) => CountsAsTakingPart(replica)
            && replica.Worker!.LastHeartbeatUnixMs >= move.PhaseSinceUnixMs
            && move.IsReportedRunningBy(replica.WorkerId);
    }

    private static bool CountsAsTakingPart(in Replica replica) =>
        replica.State.FeatureLevel >= FeatureLevels.Participation ? replica.TakesPart : replica.IsLive;

    // The shard must keep as many live replicas as it had when the move began, up to its replication factor.
    private static CodedMessage? FindRedundancyObstacle(Shard shard, ShardMove move, int otherLiveCount)
    {
        var requiredLiveCount = Math.Min(move.LiveAtStart, shard.ReplicationFactor);
        return otherLiveCount >= requiredLiveCount
            ? null
            : MessageCode.TooFewWithoutSource.With(move.SourceId, otherLiveCount, requiredLiveCount);
    }

    // A restarted worker may have come back with an empty disk, and the driver cannot tell. So no live replica is
    // removed until that worker has caught up or enough time has passed.
    private static CodedMessage? FindRecentRestartObstacle(IPlacementState state, Shard shard, ShardMove move)
    {
        // An idle shard may give the restarted worker no progress to report. So the wait has a time limit, the same as
        // for a new replica. The limit depends on whether any member reports its progress.
        var doMembersReportProgress = move.GetHighestMemberIndex() != 0;
        var requiredUptimeMs = doMembersReportProgress ? state.Settings.CatchUpIdleMs : state.Settings.CatchUpWaitMs;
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

    private static CodedMessage? FindAddObstacle(IPlacementState state, Shard shard, ShardMove move)
    {
        var target = state.FindWorker(move.TargetId);
        var isSuspect = target is { IsSuspect: true } && state.FeatureLevel >= FeatureLevels.Participation;
        if (target is not { IsServing: true } || isSuspect)
        {
            return MessageCode.TargetSilent.With(move.TargetId);
        }

        if (!move.IsReportedRunningBy(move.TargetId))
        {
            return MessageCode.TargetNotRunning.With(move.TargetId);
        }

        foreach (var replicaId in shard.Replicas)
        {
            var isKnownToRun = IsLiveAndRecentlyHeard(state, shard, replicaId) && move.IsReportedRunningBy(replicaId);
            if (!isKnownToRun)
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

        // A worker gets no assignments while it runs a shard that was never assigned to it.
        if (leader.StrangeShardId != 0)
        {
            return MessageCode.LeaderWithoutList.With(leader.Id, leader.StrangeShardId);
        }

        // A worker also gets no assignments while it reports a state newer than the driver's.
        if (leader.ShowsLaterState == true)
        {
            return MessageCode.WorkerShowsLaterState.With(leader.Id);
        }

        var changesInProgress = CountMembershipChangesLedBy(state, leader);
        return changesInProgress < state.Settings.MaxMovesPerLeader
            ? null
            : MessageCode.LeaderBusy.With(leader.Id, changesInProgress);
    }

    private static int CountMembershipChangesLedBy(IPlacementState state, Worker leader)
    {
        var count = 0;
        foreach (var id in leader.MovingShards)
        {
            var shard = state.FindShard(id);
            if (shard is { Move.Phase: MovePhase.Adding or MovePhase.Removing } && shard.LeaderId == leader.Id)
            {
                count++;
            }
        }

        return count;
    }

    private static CodedMessage DescribeCatchUp(ShardMove move)
    {
        if (!move.IsReportedRunningBy(move.TargetId))
        {
            return MessageCode.CatchUpNotRunning.With(move.TargetId);
        }

        // If no member reports its progress, there is no catch-up goal. The target then gets a fixed time to catch up.
        if (move.CatchUpGoal == 0)
        {
            return MessageCode.CatchUpByTime.With(move.TargetId);
        }

        var targetIndex = move.GetEvidence(move.TargetId).AppliedIndex;
        return MessageCode.CatchUpProgress.With(move.TargetId, targetIndex, move.CatchUpGoal);
    }
}
