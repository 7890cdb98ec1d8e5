using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>How fast moves have completed since the current series of moves began.</summary>
/// <param name="Completed">The moves that completed in that time.</param>
/// <param name="ElapsedMs">The time since the series began, or since the oldest entry that was read.</param>
internal readonly record struct MovePace(int Completed, long ElapsedMs)
{
    // The scheduler starts the next move within seconds. A longer gap without any move separates two series.
    private const long IdleMs = 15_000;

    /// <summary>Reads the pace from the history.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="periodMs">How far to look back at most.</param>
    public static MovePace Of(PlacementSnapshot snapshot, long periodMs)
    {
        var (now, completed, inProgress) = (snapshot.ClockUnixMs, 0, snapshot.MovingShards.Count);
        var since = now;
        foreach (var entry in snapshot.History.Entries.Where(entry => entry.Subject == HistorySubject.Move).Reverse())
        {
            if (inProgress <= 0 && since - entry.UnixMs > IdleMs)
            {
                break;
            }

            if (entry.UnixMs <= now - periodMs)
            {
                return new MovePace(completed, periodMs);
            }

            // The loop goes back in time. So the end of a move increments the number in progress, and the start of a
            // move decrements it.
            since = entry.UnixMs;
            completed += entry.Text.SaysCompleted ? 1 : 0;
            inProgress += entry.Text.Code is MessageCode.MoveBegun or MessageCode.ReshapeBegun ? -1
                : entry.Text.SaysCompleted || entry.Text.Code is MessageCode.MoveGivenUp or MessageCode.ReshapeGivenUp ? 1
                : 0;
        }

        return new MovePace(completed, now - since);
    }
}
