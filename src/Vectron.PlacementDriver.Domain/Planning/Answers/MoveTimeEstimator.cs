using Vectron.PlacementDriver.Domain.History;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>
/// Estimates how long the remaining moves take, from the pace of the current series (a run of moves without a long
/// gap). Moves in progress count as partly done. A move that takes far longer than a typical move is "held up", and is
/// left out of the pace.
/// </summary>
internal static class MoveTimeEstimator
{
    // Within a series, the scheduler starts the next move after a few seconds at most.
    private const long MaxGapInSeriesMs = 15_000;

    // The typical duration is the median of this many moves.
    private const int SampleSize = 5;

    /// <summary>Returns the estimate in milliseconds; -1 while the pace is not known, or if all moves are held up.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="plannedCount">The number of moves that have not started yet.</param>
    public static long EstimateMs(PlacementSnapshot snapshot, int plannedCount)
    {
        var (now, completed) = (snapshot.ClockUnixMs, FindCompletedMoves(snapshot));
        if (completed.Count < SampleSize)
        {
            return -1;
        }

        var recentDurationsMs = completed.TakeLast(SampleSize).Select(move => move.End - move.Start);
        var typicalMs = Math.Max(recentDurationsMs.Order().ElementAt(SampleSize / 2), 1_000);
        var heldUpAfterMs = (2 * typicalMs) + MaxGapInSeriesMs;
        long[] agesMs = [.. snapshot.MovingShards.Select(id => now - snapshot.Shards[id].Move!.StartedUnixMs).Where(age => age <= heldUpAfterMs)];

        // The series begins with the oldest move in progress, and is extended backwards through the completed moves.
        var seriesStart = now - agesMs.DefaultIfEmpty().Max();
        var series = new List<(long Start, long End)>();
        foreach (var move in completed.Where(move => move.End - move.Start <= heldUpAfterMs).Reverse())
        {
            var isBeforeGap = seriesStart - move.End > MaxGapInSeriesMs;
            var isTooOld = now - move.End > Math.Max(MoveProgress.RecentPeriodMs, 3 * typicalMs);
            if (isBeforeGap || isTooOld)
            {
                break;
            }

            series.Add(move);
            seriesStart = Math.Min(seriesStart, move.Start);
        }

        // Moves run in parallel, in waves. The whole first wave may have been unusually slow, so most of the sample
        // must have started after the oldest move of the series ended.
        var movesAfterFirstWave = series.Count(move => move.Start >= series[^1].End);
        var areAllHeldUp = agesMs.Length == 0 && !snapshot.MovingShards.IsEmpty;
        if (movesAfterFirstWave <= SampleSize / 2 || areAllHeldUp)
        {
            return -1;
        }

        // Work is measured in milliseconds of a typical move.
        var partlyDone = agesMs.Sum(age => Math.Min(age, typicalMs));
        var done = (series.Count * typicalMs) + partlyDone;
        var remaining = ((plannedCount + snapshot.MovingShards.Count) * typicalMs) - partlyDone;
        var atCurrentPaceMs = (long)((Int128)remaining * (now - seriesStart) / done);

        // The estimate is at least the time that the last move still needs, because a single move does not get faster
        // when fewer moves run beside it.
        var lastMoveAgeMs = plannedCount > 0 ? 0 : agesMs.DefaultIfEmpty().Min();
        var estimateMs = Math.Max(atCurrentPaceMs, typicalMs - lastMoveAgeMs);
        return Math.Max(estimateMs, 1_000);
    }

    // Returns the completed moves in the history, oldest first. A move starts with the previous entry about its shard.
    private static List<(long Start, long End)> FindCompletedMoves(PlacementSnapshot snapshot)
    {
        var (starts, moves) = (new SortedDictionary<ulong, long>(), new List<(long, long)>());
        foreach (var entry in snapshot.History.Entries.Where(entry => entry.Subject == HistorySubject.Move))
        {
            if (!entry.Text.IndicatesCompletion)
            {
                starts[entry.ShardId] = entry.UnixMs;
            }
            else if (starts.TryGetValue(entry.ShardId, out var start))
            {
                moves.Add((start, entry.UnixMs));
            }
        }

        return moves;
    }
}
