using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>
/// Finds moves that have been in one phase for too long. They may still succeed, and a rollback would bar the target from
/// the shard for good. So they continue, but they must not hold up repairs.
/// </summary>
internal static class StalledMoves
{
    /// <summary>Whether a move is stalled.</summary>
    public static bool IsStalled(IPlacementState state, ShardMove move)
    {
        // A target that reports no progress is given a fixed time to catch up. That time does not count as stalling.
        var settings = state.Settings;
        var fixedWaitMs = move.Phase == MovePhase.CatchingUp && move.GetEvidence(move.TargetId).AppliedIndex == 0
            ? Math.Max(settings.CatchUpWaitMs, settings.CatchUpIdleMs)
            : 0;
        var patienceMs = Math.Min(settings.MovePatienceMs, 2 * settings.UnhealthyAfterMs);
        var timeInPhaseMs = state.ClockUnixMs - move.PhaseSinceUnixMs;
        return timeInPhaseMs >= fixedWaitMs + patienceMs;
    }

    /// <summary>Whether a shard's move is stalled because its target is slow to start the replica or to catch up.</summary>
    public static bool WaitsForTarget(IPlacementState state, Shard shard)
    {
        if (shard is not { IsMoving: true, Move: { } move })
        {
            return false;
        }

        // RunningSinceUnixMs is 0 while the target does not report the shard as running.
        var awaitsStart = move.Phase == MovePhase.Starting && move.GetEvidence(move.TargetId).RunningSinceUnixMs == 0;
        var awaitsTarget = move.Phase == MovePhase.CatchingUp || awaitsStart;
        return awaitsTarget && IsStalled(state, move);
    }
}
