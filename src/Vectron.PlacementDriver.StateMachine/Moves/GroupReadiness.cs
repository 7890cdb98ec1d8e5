using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>Checks whether the members of a shard's group are ready for a move to add or remove a member.</summary>
/// <remarks>
/// The checks ask three things about a member: whether it counts as live, whether it counts as taking part, and whether
/// it has reported in the move's current phase.
/// </remarks>
internal static class GroupReadiness
{
    /// <summary>Names a replica that is not ready for the target to be added; null if all are ready.</summary>
    public static CodedMessage? FindObstacleToAdding(IPlacementState state, Shard shard, ShardMove move)
    {
        foreach (var replicaId in shard.Replicas)
        {
            var isKnownToRun = CountsAsLive(state, shard, replicaId) && move.IsReportedRunningBy(replicaId);
            if (!isKnownToRun)
            {
                return MessageCode.ReplicaSilent.With(replicaId);
            }

            var replica = state.GetReplica(shard, replicaId);
            if (!CountsAsTakingPart(replica) && !IsCutOffSource(replica, move))
            {
                return MessageCode.ReplicaTakesNoPart.With(replicaId);
            }
        }

        return null;
    }

    // The larger group's majority needs the target while that is still empty, so writes wait for the copy. A learner
    // does no such harm, and an operator may take it. Any other move waits until it can remove its source first,
    // which never happens if that keeps restarting. After a restore, the group may have made the change already.
    private static bool IsCutOffSource(in Replica replica, ShardMove move)
    {
        var level = replica.State.FeatureLevel;
        var mayGoOn = level < Level14.AbsentSources
            || replica.Shard.LearnerId == move.TargetId
            || move.IsByHand(replica.State)
            || replica.LoopsWhileDraining
            || replica.Shard.IsGroupUnverified == true;
        return mayGoOn && replica.WorkerId == move.SourceId && (replica.StaysOutside || level < Level11.OpeningSources);
    }

    private static bool CountsAsLive(IPlacementState state, Shard shard, ulong workerId)
    {
        if (!state.IsLive(shard, workerId))
        {
            return false;
        }

        // A newly elected driver leader may not have noticed yet that the worker is silent.
        var silenceMs = state.ClockUnixMs - state.FindWorker(workerId)!.LastHeartbeatUnixMs;
        return silenceMs <= state.Settings.UnhealthyAfterMs;
    }

    // Earlier feature levels ask only that the replica is live.
    private static bool CountsAsTakingPart(in Replica replica) =>
        replica.State.FeatureLevel >= Level5.Participation ? replica.TakesPart : replica.IsLive;

    /// <summary>Explains why the group cannot do without the source of a move yet; null if it can.</summary>
    public static CodedMessage? FindObstacleToRemoving(
        IPlacementState state, Shard shard, ShardMove move, bool isSourceLive)
    {
        // A learner's removal changes no majority, so the voters only have to commit it.
        if (shard.LearnerId == move.SourceId)
        {
            return state.CopyRules.FindObstacleToLeaving(state, shard, move)
                ?? FindParticipationObstacle(state, shard, move);
        }

        var otherLiveCount = CountLiveOthers(state, shard, move.SourceId);

        // A repair that removes first needs all other members, which says more than a count of the live ones.
        var obstacle = RepairMoves.OnlyRemoves(move) ? state.CopyRules.FindObstacleToLeaving(state, shard, move) : null;
        obstacle ??= FindLiveMajorityObstacle(shard, otherLiveCount, isSourceLive)
            ?? state.CopyRules.FindObstacleToLeaving(state, shard, move)
            ?? FindParticipationObstacle(state, shard, move)
            ?? FindUnheardMembersObstacle(state, shard, move);
        if (obstacle is not null)
        {
            return obstacle;
        }

        if (isSourceLive)
        {
            return FindRedundancyObstacle(shard, move, otherLiveCount)
                ?? FindTargetOutsideGroup(state, shard, move)
                ?? FindRecentRestartObstacle(state, shard, move)
                ?? FindLagObstacle(state, shard, move);
        }

        return null;
    }

    private static int CountLiveOthers(IPlacementState state, Shard shard, ulong sourceId)
    {
        var count = 0;
        foreach (var id in shard.Replicas)
        {
            if (id != sourceId && CountsAsLive(state, shard, id))
            {
                count++;
            }
        }

        return count;
    }

    // A majority of the group must be live both before and after the removal. To go from 4 members to 3, for example,
    // 3 of the 4 must be live, and 2 of the remaining 3.
    private static CodedMessage? FindLiveMajorityObstacle(Shard shard, int otherLiveCount, bool isSourceLive)
    {
        var memberCount = shard.Replicas.Length;
        var liveCount = isSourceLive ? otherLiveCount + 1 : otherLiveCount;
        var hasMajorityBefore = IsMajority(liveCount, memberCount);
        var hasMajorityAfter = IsMajority(otherLiveCount, memberCount - 1);
        return hasMajorityBefore && hasMajorityAfter ? null : MessageCode.NoLiveMajority.With(memberCount, liveCount);
    }

    private static bool IsMajority(int count, int memberCount) => count > memberCount / 2;

    // A replica is live even while it opens its data or is cut off from its group. So a majority of the remaining
    // members must also take part.
    private static CodedMessage? FindParticipationObstacle(IPlacementState state, Shard shard, ShardMove move)
    {
        if (state.FeatureLevel < Level5.Participation)
        {
            return null;
        }

        var remainingCount = shard.Replicas.Length - 1;
        var takingPartCount = state.GetReplicas(shard)
            .Count(replica => CountsAsTakingPart(replica), exceptId: move.SourceId);
        return IsMajority(takingPartCount, remainingCount)
            ? null
            : MessageCode.TooFewTakePart.With(takingPartCount, remainingCount, move.SourceId);
    }

    // A crashed member can seem to take part until its silence is noticed, by default for half a minute. Meanwhile the
    // group may depend on the source's vote. So a majority of the remaining members must also have reported in this
    // phase, that is, since the removal became due.
    private static CodedMessage? FindUnheardMembersObstacle(IPlacementState state, Shard shard, ShardMove move)
    {
        if (state.FeatureLevel < Level4.ProvenRemovals)
        {
            return null;
        }

        var remainingCount = shard.Replicas.Length - 1;
        var heardCount = state.GetReplicas(shard)
            .Count(other => CountsAsTakingPart(other) && HasReportedInPhase(other, move), exceptId: move.SourceId);
        return IsMajority(heardCount, remainingCount)
            ? null
            : MessageCode.MembersNotHeardSinceMove.With(heardCount, remainingCount, move.SourceId);
    }

    private static bool HasReportedInPhase(in Replica replica, ShardMove move) =>
        replica.Worker!.LastHeartbeatUnixMs >= move.PhaseSinceUnixMs && move.IsReportedRunningBy(replica.WorkerId);

    // The shard must keep as many live replicas as it had when the move began, up to its replication factor.
    // Only the repair that removes first may go one below that.
    private static CodedMessage? FindRedundancyObstacle(Shard shard, ShardMove move, int otherLiveCount)
    {
        var keptCount = RepairMoves.OnlyRemoves(move) ? shard.Replicas.Length - 1 : shard.ReplicationFactor;
        var requiredLiveCount = Math.Min(move.LiveAtStart, keptCount);
        return otherLiveCount >= requiredLiveCount
            ? null
            : MessageCode.TooFewWithoutSource.With(move.SourceId, otherLiveCount, requiredLiveCount);
    }

    // A source that serves is not given up for a target that is cut off from the group.
    private static CodedMessage? FindTargetOutsideGroup(IPlacementState state, Shard shard, ShardMove move) =>
        state.FeatureLevel >= Level14.AbsentSources
        && state.GetReplica(shard, move.TargetId).StaysOutside
        && state.GetReplica(shard, move.SourceId).TakesPart
            ? MessageCode.ReplicaTakesNoPart.With(move.TargetId)
            : null;

    // A replica that is behind does not serve. So a source that keeps up stays until a majority of the others does.
    // No replica is behind below Level8.LaggingReplicas.
    private static CodedMessage? FindLagObstacle(IPlacementState state, Shard shard, ShardMove move)
    {
        var replicas = state.GetReplicas(shard);
        var keepingUpCount = replicas.Count(static other => other.KeepsUp, exceptId: move.SourceId);
        if (IsMajority(keepingUpCount, shard.Replicas.Length - 1) || !state.GetReplica(shard, move.SourceId).KeepsUp)
        {
            return null;
        }

        foreach (var replica in replicas)
        {
            if (replica.Lag is { } lag)
            {
                return MessageCode.CatchUpProgress.With(replica.WorkerId, lag.Applied, lag.GroupIndex);
            }
        }

        return null;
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
            var hasStartedRecently = uptimeMs < requiredUptimeMs;
            if (hasStartedRecently && !move.HasReachedCatchUpGoal(id))
            {
                var secondsLeft = (requiredUptimeMs - uptimeMs + 999) / 1000;
                return MessageCode.RemovalAwaitsUptime.With(id, secondsLeft);
            }
        }

        return null;
    }
}
