using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>
/// The moves that belong to the present work: those since the last pause in moving, or since the last event that gave
/// the driver new work, such as a drain.
/// </summary>
public static class MoveRun
{
    // The scheduler needs a moment between one move and the next.
    private const long MaxPauseMs = 15_000;

    /// <summary>Counts the completed moves of the run, as far as the history reaches.</summary>
    public static int CountCompleted(PlacementSnapshot state)
    {
        var count = 0;

        // The walk goes back in time, so a move's end adds its shard, and its beginning removes it.
        var movingShardIds = state.MovingShards.ToBuilder();
        var busySinceUnixMs = state.ClockUnixMs;
        foreach (var entry in state.History.Entries.Reverse())
        {
            var isBeforePause = movingShardIds.Count == 0 && busySinceUnixMs - entry.UnixMs > MaxPauseMs;
            if (isBeforePause || GivesNewWork(entry.Text.Code))
            {
                break;
            }

            if (entry.Text.Code is MessageCode.MoveCompleted or MessageCode.MoveGivenUp)
            {
                movingShardIds.Add(entry.ShardId);
                count += entry.Text.Code == MessageCode.MoveCompleted ? 1 : 0;
            }
            else if (entry.Text.Code == MessageCode.MoveBegun && movingShardIds.Remove(entry.ShardId))
            {
                busySinceUnixMs = entry.UnixMs;
            }
        }

        return count;
    }

    private static bool GivesNewWork(MessageCode? code) => code is MessageCode.WorkerDraining
        or MessageCode.WorkerDown or MessageCode.WorkerRetired or MessageCode.CollectionPlacementSet;
}
