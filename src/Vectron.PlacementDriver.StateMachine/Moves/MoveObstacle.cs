using Vectron.PlacementDriver.StateMachine.Legacy;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>Explains what a move is waiting for.</summary>
internal static class MoveObstacle
{
    /// <summary>Finds what blocks the next step of a move.</summary>
    /// <param name="state">The state.</param>
    /// <param name="shard">A shard of that state.</param>
    /// <returns>
    /// The obstacle; null if the next heartbeat from the shard's leader will trigger the step. Only the phases Starting
    /// and RemovalDue can give null. In the other phases, the move waits for a worker's report. For a shard without a
    /// move, the message says so.
    /// </returns>
    public static CodedMessage? Find(IPlacementState state, Shard shard)
    {
        if (shard.Move is not { } move)
        {
            return MessageCode.NoMoveUnderWay.With();
        }

        // The next review ends such a move, and no heartbeat may advance it before that.
        if (UnwantedTargets.Explain(state, shard, move, state.ClockUnixMs) is { } whyUnwanted)
        {
            return whyUnwanted;
        }

        return move.Phase switch
        {
            MovePhase.Starting => ObsoleteMoves.ExplainWhyObsolete(state, shard)
                ?? FindAddObstacle(state, shard, move)
                ?? FindLimitOnAdding(state, shard, move),
            MovePhase.Adding => MessageCode.WaitsForMember.With(shard.LeaderId, move.TargetId, shard.Epoch),
            MovePhase.CatchingUp => DescribeCatchUp(move),
            MovePhase.RemovalDue => RemovalRisk.Find(state, shard, move)
                ?? RouteGrace.FindObstacle(state, shard, move)
                ?? RemovalFirst.FindUnheardMember(state, shard, move)
                ?? FindLeaderObstacle(state, shard)
                ?? FindLimitOnRemoving(state, shard, move)
                ?? (move.RemovesFirst ? FindObstacleToReplacement(state, shard, move) : null),

            // The only phase left is Removing.
            _ => MessageCode.WaitsForRemoval.With(move.SourceId, shard.Epoch),
        };
    }

    /// <summary>Whether a starting target would be added now, if other moves left it room.</summary>
    public static bool WaitsOnlyForRoom(IPlacementState state, Shard shard, ShardMove move) =>
        FindAddObstacle(state, shard, move) is null && FindLimitOnAdding(state, shard, move) is not null;

    // The callers of these two have checked that the leader and the target exist.
    private static CodedMessage? FindLimitOnAdding(IPlacementState state, Shard shard, ShardMove move)
    {
        if (state.FeatureLevel < Level13.CopyLimits)
        {
            return null;
        }

        var addsVoter = shard.LearnerId != move.TargetId;
        return (addsVoter ? NewVoterLimit.FindObstacle(state, state.FindWorker(shard.LeaderId)!) : null)
            ?? NewVoterLimit.FindStoppedGroups(state, shard, move)
            ?? (CopyLoad.HoldsSlotSinceRemoval(state, move)
                ? null
                : CopyLimit.FindObstacle(state, shard, move, state.FindWorker(move.TargetId)!));
    }

    private static CodedMessage? FindLimitOnRemoving(IPlacementState state, Shard shard, ShardMove move)
    {
        if (state.FeatureLevel < Level13.CopyLimits)
        {
            return Level12Slots.FindLimitAfterGrace(state, shard, move);
        }

        return Learners.IsPromotedBy(shard, move)
            ? NewVoterLimit.FindObstacle(state, state.FindWorker(shard.LeaderId)!)
            : CopyLimit.FindObstacleToRemovalFirst(state, shard, move);
    }

    // A list without the dead source would also make the leader remove every member that the state does not know.
    private static CodedMessage? FindObstacleToReplacement(IPlacementState state, Shard shard, ShardMove move) =>
        ReturnRule.MayEraseMember(state, shard, state.FindWorker(move.TargetId))
            ? MessageCode.GroupNotVerified.With(shard.Id)
            : LeaderIndexRule.FindObstacle(state, shard, move.HasTarget);

    private static CodedMessage? FindAddObstacle(IPlacementState state, Shard shard, ShardMove move)
    {
        var target = state.FindWorker(move.TargetId);
        var isSuspect = target is { IsSuspect: true } && state.FeatureLevel >= Level5.Participation;
        if (target is not { IsServing: true } || isSuspect)
        {
            return MessageCode.TargetSilent.With(move.TargetId);
        }

        if (!move.IsReportedRunningBy(move.TargetId))
        {
            return shard.FindNode(move.TargetId) is { } node
                ? MessageCode.NewNodeNotRunning.With(move.TargetId, node.Id)
                : MessageCode.TargetNotRunning.With(move.TargetId);
        }

        return GroupReadiness.FindObstacleToAdding(state, shard, move)
            ?? FindLeaderObstacle(state, shard)
            ?? LeaderIndexRule.FindObstacle(state, shard);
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

        return state.FeatureLevel < Level13.CopyLimits ? Level12Slots.FindLimitOnChanges(state, leader) : null;
    }

    /// <summary>
    /// Finds a live replica that still names a silent worker as its shard's leader. Such a follower shows that the
    /// silent worker has merely lost contact with the driver. That worker still serves all its shards, including those
    /// that it does not lead.
    /// </summary>
    /// <returns>The follower's worker id; 0 for none. Only a silent worker that is not retired can have one.</returns>
    internal static ulong FindWorkerStillFollowing(IPlacementState state, ulong workerId)
    {
        if (state.FindWorker(workerId) is not { Healthy: false, IsRetired: false } worker)
        {
            return 0;
        }

        foreach (var id in worker.ShardIds)
        {
            var shard = state.FindShard(id);
            if (shard is null || shard.LeaderId != workerId)
            {
                continue;
            }

            var followerId = FindLiveFollower(state, shard, leaderId: workerId);
            if (followerId != 0)
            {
                return followerId;
            }
        }

        return 0;
    }

    private static ulong FindLiveFollower(IPlacementState state, Shard shard, ulong leaderId)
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
}
