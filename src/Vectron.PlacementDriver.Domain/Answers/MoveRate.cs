using Vectron.PlacementDriver.Domain.History;
using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>The rate at which moves have completed in the current series (a run of moves without a long gap).</summary>
/// <param name="CompletedCount">The number of moves that completed during <paramref name="ElapsedMs"/>.</param>
/// <param name="ElapsedMs">
/// The time since the series began. It is limited by the look-back period and by how far back the history goes.
/// </param>
internal readonly record struct MoveRate(int CompletedCount, long ElapsedMs)
{
    // A series ends when no move is in progress for longer than this. Within a series, the scheduler starts the next
    // move after a few seconds at most.
    private const long MaxGapInSeriesMs = 15_000;

    /// <summary>Calculates the rate from the cluster's history.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="periodMs">The maximum time to look back.</param>
    public static MoveRate Of(PlacementSnapshot snapshot, long periodMs)
    {
        var (now, completed, inProgress) = (snapshot.ClockUnixMs, 0, snapshot.MovingShards.Count);
        var seriesStartUnixMs = now;
        foreach (var entry in snapshot.History.Entries.Where(entry => entry.Subject == HistorySubject.Move).Reverse())
        {
            if (inProgress <= 0 && seriesStartUnixMs - entry.UnixMs > MaxGapInSeriesMs)
            {
                break;
            }

            if (entry.UnixMs <= now - periodMs)
            {
                return new MoveRate(completed, periodMs);
            }

            // The loop goes back in time. So the end of a move increments the number in progress, and the start of a
            // move decrements it.
            seriesStartUnixMs = entry.UnixMs;
            completed += entry.Text.IndicatesCompletion ? 1 : 0;
            inProgress += entry.Text.Code is MessageCode.MoveBegun or MessageCode.ReshapeBegun ? -1
                : entry.Text.IndicatesCompletion || entry.Text.Code is MessageCode.MoveGivenUp or MessageCode.ReshapeGivenUp ? 1
                : 0;
        }

        return new MoveRate(completed, now - seriesStartUnixMs);
    }
}
