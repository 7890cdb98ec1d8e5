using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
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

        return GroupReadiness.FindObstacleToAdding(state, shard, move) ?? FindLeaderObstacle(state, shard);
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
            ?? GroupReadiness.FindObstacleToRemoving(state, shard, move, isSourceLive);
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
                // Another worker still follows the source as a leader, so the source is only cut off from the driver.
                return MessageCode.SourceCutOff.With(witnessId, move.SourceId);
            }
        }

        return null;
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

    // The shard's leader carries out a membership change, and learns of it from its assignment list.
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
}
