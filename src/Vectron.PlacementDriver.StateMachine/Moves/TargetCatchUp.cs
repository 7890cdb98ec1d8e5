using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>Ends a move's phase CatchingUp once the target has caught up with the other members.</summary>
internal static class TargetCatchUp
{
    /// <summary>Checks the target's progress. Call this after recording a worker's report as evidence.</summary>
    public static void Track(PlacementDraft draft, ulong shardId, ulong workerId)
    {
        if (draft.FindShard(shardId) is not { Move: { Phase: MovePhase.CatchingUp } move } shard)
        {
            return;
        }

        if (workerId != move.TargetId)
        {
            return;
        }

        // The target must reach the index that the other members had at its previous heartbeat. If they were at 100
        // then and are at 120 now, the goal is 100, and the next goal is 120.
        var goal = move.CatchUpGoal;
        var nextGoal = move.GetHighestMemberIndex();
        var hasNewWrites = nextGoal > goal;
        var quietSinceUnixMs = hasNewWrites ? draft.ClockUnixMs : move.QuietSinceUnixMs;
        var hasCaughtUp = HasTargetCaughtUp(draft, move, goal, doMembersReportIndex: nextGoal != 0, quietSinceUnixMs);

        var moveWithNextGoal = move with { CatchUpGoal = nextGoal, QuietSinceUnixMs = quietSinceUnixMs };
        var updated = shard with { Move = moveWithNextGoal };
        if (hasCaughtUp && !MustAwaitIndex(draft, shard, move))
        {
            MoveSteps.CompleteCatchUp(draft, updated);
        }
        else
        {
            draft.Put(updated);
        }
    }

    /// <summary>Records that the reporting worker's copy no longer counts against the limits, if that is so.</summary>
    /// <remarks>That is often long before the leader confirms the addition.</remarks>
    public static void NoteEndOfCopy(PlacementDraft draft, ulong shardId, ulong workerId)
    {
        if (draft.FeatureLevel < Level13.CopyLimits
            || draft.FindShard(shardId) is not { Move: { HasCopied: null } move } shard
            || !draft.GetReplica(shard, workerId).IsCatchingUp)
        {
            return;
        }

        var othersIndex = move.GetHighestMemberIndex();
        var hasCopied = othersIndex == 0
            ? CopyProof.WasNeverWrittenTo(draft, shard)
            : move.GetEvidence(workerId).AppliedIndex >= othersIndex;
        if (hasCopied)
        {
            draft.Put(shard with { Move = move with { HasCopied = true } });
        }
    }

    /// <summary>Whether the move has no target, so that its goal only shows who has caught up after a restart.</summary>
    public static bool HasGoalForMembers(IPlacementState state, ShardMove move) =>
        move is { HasTarget: false, Phase: MovePhase.RemovalDue } && state.FeatureLevel >= Level13.RemovalGoals;

    /// <summary>Sets the goal of a move without a target to the highest index that its members have reported.</summary>
    /// <remarks>The goal then stays, because under writes no follower ever reports the leader's newest index.</remarks>
    public static void SetGoalForMembers(PlacementDraft draft, ulong shardId)
    {
        if (draft.FindShard(shardId) is { Move: { CatchUpGoal: 0 } move } shard && HasGoalForMembers(draft, move))
        {
            var goal = Math.Max(move.GetHighestMemberIndex(), CopyProof.GetHighestAppliedIndex(draft, shard));
            draft.Put(shard with { Move = move with { CatchUpGoal = goal } });
        }
    }

    // The target may still be loading a large snapshot, which would prove it. A scrub would mark it instead. So the
    // timers end the phase only after its last attempt.
    private static bool MustAwaitIndex(PlacementDraft draft, Shard shard, ShardMove move) =>
        move.Attempts < MoveLimits.MaxMembershipChangeAttempts
        && CopyProof.AwaitsIndex(draft.GetReplica(shard, move.TargetId));

    private static bool HasTargetCaughtUp(
        PlacementDraft draft, ShardMove move, ulong goal, bool doMembersReportIndex, long quietSinceUnixMs)
    {
        var target = move.GetEvidence(move.TargetId);
        var catchingUpSinceUnixMs = Math.Max(move.PhaseSinceUnixMs, target.RunningSinceUnixMs);
        var catchingUpMs = draft.ClockUnixMs - catchingUpSinceUnixMs;
        if (!doMembersReportIndex)
        {
            // No other member reports an index, so the target gets a fixed time.
            return catchingUpMs >= draft.Settings.CatchUpWaitMs;
        }

        if (target.AppliedIndex == 0)
        {
            // The target reports no index, so it must have had some time to catch up without new writes.
            var quietMs = draft.ClockUnixMs - quietSinceUnixMs;
            return Math.Min(catchingUpMs, quietMs) >= draft.Settings.CatchUpIdleMs;
        }

        var hasGoal = goal > 0;
        return hasGoal && target.AppliedIndex >= goal;
    }
}
