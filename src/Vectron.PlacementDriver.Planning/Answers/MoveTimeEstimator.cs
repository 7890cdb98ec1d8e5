using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>Estimates how long the remaining moves take, from the pace of the recent moves.</summary>
/// <remarks>
/// Two things are measured. The <em>typical duration</em> of one move comes from the last few completed moves. The
/// <em>pace</em> of all parallel moves together comes from the current <em>series</em>: the moves since the scheduler
/// was last idle.
/// </remarks>
internal static class MoveTimeEstimator
{
    /// <summary>The estimate while the pace is not known.</summary>
    public const long Unknown = -1;

    private const long MinDurationMs = 1_000;

    // The typical duration is the median of this many moves.
    private const int SampleSize = 5;

    // A longer gap between moves ends a series. While there is work, the next move starts within a few seconds.
    private const long MaxGapInSeriesMs = 15_000;

    // A move is "held up" once it has taken twice the typical duration plus this time.
    private const long HeldUpSlackMs = 15_000;

    // Even a tiny replica can need this long besides the route grace, so a first wave that was no slower has not been
    // held up.
    private const long MaxQuickMoveMs = 90_000;

    /// <summary>Returns the estimate in milliseconds, or <see cref="Unknown"/>.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="plannedCount">The number of moves that have not started yet.</param>
    /// <param name="waveCount">How many of them must run one after the other; 0 if that is not known.</param>
    public static long EstimateMs(PlacementSnapshot snapshot, int plannedCount, int waveCount = 0)
    {
        var completed = FindCompletedMoves(snapshot);
        if (completed.Count < SampleSize)
        {
            return Unknown;
        }

        // A move in progress is "active" unless it is held up.
        var typicalMs = GetTypicalDurationMs(completed);
        var activeAgesMs = GetAgesOfActiveMoves(snapshot, typicalMs);
        var areAllHeldUp = activeAgesMs.Length == 0 && !snapshot.MovingShards.IsEmpty;
        if (areAllHeldUp)
        {
            return Unknown;
        }

        var series = FindCurrentSeries(completed, activeAgesMs, typicalMs, snapshot.ClockUnixMs);
        if (!HasOnlyQuickMoves(series, RouteGrace.GetDurationMs(snapshot)) && !IsWellPastFirstWave(series))
        {
            return Unknown;
        }

        var atCurrentPaceMs = EstimateAtCurrentPaceMs(snapshot, plannedCount, series, activeAgesMs, typicalMs);

        // A move does not get faster when fewer moves run beside it, so the last move and the waves set lower bounds.
        var lastMoveMs = EstimateLastMoveMs(plannedCount, activeAgesMs, typicalMs);

        // A slow first wave inflates the mean, and a few large shards inflate the typical duration.
        var meanMs = series.TotalDurationMs / series.MovesNewestFirst.Count;
        var wavesMs = waveCount * Math.Min(meanMs, typicalMs);
        return Math.Max(atCurrentPaceMs, Math.Max(lastMoveMs, wavesMs));
    }

    /// <summary>Formats an estimate. Hours come with their minutes, so that 179 minutes do not read as "2 h".</summary>
    public static string Format(long estimateMs)
    {
        var (hours, minutes) = Math.DivRem(estimateMs / TimeSpan.MillisecondsPerMinute, TimeSpan.MinutesPerHour);
        return hours < 2 ? Wording.FormatDuration(estimateMs) : InvariantText.Of($"{hours} h {minutes} min");
    }

    // Returns the completed moves in the history, oldest first. A move is timed from the last entry about its shard
    // before the completion. That entry normally says that the move has begun.
    private static List<CompletedMove> FindCompletedMoves(PlacementSnapshot snapshot)
    {
        var startsByShard = new SortedDictionary<ulong, long>();
        var moves = new List<CompletedMove>();
        foreach (var entry in snapshot.History.Entries.Where(entry => entry.Subject == HistorySubject.Move))
        {
            if (!entry.Text.IndicatesCompletion)
            {
                startsByShard[entry.ShardId] = entry.UnixMs;
            }
            else if (startsByShard.TryGetValue(entry.ShardId, out var startUnixMs))
            {
                moves.Add(new CompletedMove(startUnixMs, EndUnixMs: entry.UnixMs));
            }
        }

        return moves;
    }

    private static long GetTypicalDurationMs(List<CompletedMove> completed)
    {
        var recentDurationsMs = completed.TakeLast(SampleSize).Select(move => move.DurationMs);
        var medianMs = recentDurationsMs.Order().ElementAt(SampleSize / 2);
        return Math.Max(medianMs, MinDurationMs);
    }

    private static long[] GetAgesOfActiveMoves(PlacementSnapshot snapshot, long typicalMs)
    {
        var moves = snapshot.MovingShards.Select(id => snapshot.Shards[id].Move!);
        var agesMs = moves.Select(move => snapshot.ClockUnixMs - move.StartedUnixMs);
        return [.. agesMs.Where(ageMs => !IsHeldUp(ageMs, typicalMs))];
    }

    // If a typical move takes 10 s, a move is held up after 35 s.
    private static bool IsHeldUp(long durationMs, long typicalMs) => durationMs > (2 * typicalMs) + HeldUpSlackMs;

    // Extends the series back in time, one completed move after the other, until it meets a gap of over 15 s or a move
    // that ended longer ago than lookBackMs. Held-up moves are left out of the pace.
    // If moves ran at 0-10 s, 40-50 s and 52-60 s, and an active move began at 61 s, the series starts at 40 s.
    private static Series FindCurrentSeries(
        List<CompletedMove> completed, long[] activeAgesMs, long typicalMs, long nowUnixMs)
    {
        var lookBackMs = Math.Max(MoveProgress.RecentPeriodMs, 3 * typicalMs);
        var timelyMoves = completed.Where(move => !IsHeldUp(move.DurationMs, typicalMs));
        var oldestActiveAgeMs = activeAgesMs.DefaultIfEmpty(0).Max();

        var earliestStartSoFarUnixMs = nowUnixMs - oldestActiveAgeMs;
        var movesNewestFirst = new List<CompletedMove>();
        foreach (var move in timelyMoves.Reverse())
        {
            var gapAfterMoveMs = earliestStartSoFarUnixMs - move.EndUnixMs;
            var isTooOld = nowUnixMs - move.EndUnixMs > lookBackMs;
            if (gapAfterMoveMs > MaxGapInSeriesMs || isTooOld)
            {
                break;
            }

            movesNewestFirst.Add(move);
            earliestStartSoFarUnixMs = Math.Min(earliestStartSoFarUnixMs, move.StartUnixMs);
        }

        return new Series(earliestStartSoFarUnixMs, movesNewestFirst);
    }

    private static bool HasOnlyQuickMoves(Series series, long routeGraceMs) =>
        series.MovesNewestFirst.Count >= SampleSize
        && series.MovesNewestFirst.TrueForAll(move => move.DurationMs <= MaxQuickMoveMs + routeGraceMs);

    // The first wave consists of the moves that started before any move of the series had ended. They may be unusually
    // slow, so most of the moves in the median must have started after them.
    private static bool IsWellPastFirstWave(Series series)
    {
        if (series.MovesNewestFirst.Count == 0)
        {
            return false;
        }

        var oldestMove = series.MovesNewestFirst[^1];
        var laterMoveCount = series.MovesNewestFirst.Count(move => move.StartUnixMs >= oldestMove.EndUnixMs);
        return laterMoveCount > SampleSize / 2;
    }

    private static long EstimateAtCurrentPaceMs(
        PlacementSnapshot snapshot, int plannedCount, Series series, long[] activeAgesMs, long typicalMs)
    {
        // Each move counts as typicalMs of work. An active move has done as much work as it is old, and a held-up move
        // has done none.
        var partlyDoneWorkMs = activeAgesMs.Sum(ageMs => Math.Min(ageMs, typicalMs));
        var doneWorkMs = (series.MovesNewestFirst.Count * typicalMs) + partlyDoneWorkMs;
        var unfinishedCount = plannedCount + snapshot.MovingShards.Count;
        var remainingWorkMs = (unfinishedCount * typicalMs) - partlyDoneWorkMs;

        // Moves run in parallel. If 100 s of work were done in 20 s, then a remaining 50 s of work take 10 s.
        var elapsedMs = snapshot.ClockUnixMs - series.StartUnixMs;
        if (activeAgesMs.Length > 0)
        {
            // After an operator has raised a limit, more moves run at once, so the same work takes less time.
            var busyMs = series.TotalDurationMs + activeAgesMs.Sum();
            elapsedMs = Math.Min(elapsedMs, busyMs / activeAgesMs.Length);
        }

        return (long)((Int128)remainingWorkMs * elapsedMs / doneWorkMs);
    }

    // The time that the last move still needs. That move is a planned move, or else the youngest active move.
    private static long EstimateLastMoveMs(int plannedCount, long[] activeAgesMs, long typicalMs)
    {
        if (plannedCount > 0)
        {
            return typicalMs;
        }

        var youngestAgeMs = activeAgesMs.DefaultIfEmpty(0).Min();
        return Math.Max(typicalMs - youngestAgeMs, MinDurationMs);
    }

    private readonly record struct CompletedMove(long StartUnixMs, long EndUnixMs)
    {
        public long DurationMs => EndUnixMs - StartUnixMs;
    }

    private readonly record struct Series(long StartUnixMs, List<CompletedMove> MovesNewestFirst)
    {
        public long TotalDurationMs => MovesNewestFirst.Sum(move => move.DurationMs);
    }
}
