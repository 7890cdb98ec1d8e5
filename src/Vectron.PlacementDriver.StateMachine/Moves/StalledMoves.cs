using Vectron.PlacementDriver.StateMachine.Shards;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>
/// Finds moves that have been in one phase for too long. They may still succeed, and a rollback would bar the target from
/// the shard for good. So they continue, but they must not hold up repairs.
/// </summary>
internal static class StalledMoves
{
    /// <summary>Whether a move is stalled.</summary>
    public static bool IsStalled(IPlacementState state, ShardMove move)
    {
        var settings = state.Settings;
        var allowedMs = Math.Min(settings.MovePatienceMs, 2 * settings.UnhealthyAfterMs);
        if (move.Phase == MovePhase.CatchingUp && move.GetEvidence(move.TargetId).AppliedIndex == 0)
        {
            // A target that reports no index is given a fixed time to catch up. That time does not count as stalling.
            allowedMs += Math.Max(settings.CatchUpWaitMs, settings.CatchUpIdleMs);
        }

        if (RouteGrace.HasReleasedSlots(state, move))
        {
            allowedMs += RouteGrace.GetDurationMs(state);
        }

        var timeInPhaseMs = state.ClockUnixMs - move.PhaseSinceUnixMs;
        return timeInPhaseMs >= allowedMs;
    }

    /// <summary>Whether a shard's move is stalled because its target is slow to start the replica or to catch up.</summary>
    public static bool WaitsForTarget(IPlacementState state, Shard shard)
    {
        if (shard is not { IsMoving: true, Move: { } move })
        {
            return false;
        }

        var awaitsStart = move.Phase == MovePhase.Starting && !move.IsReportedRunningBy(move.TargetId);
        var awaitsTarget = move.Phase == MovePhase.CatchingUp || awaitsStart;
        return awaitsTarget && IsStalled(state, move);
    }
}
