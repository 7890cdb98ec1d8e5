namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>
/// Gives each kind of log line a quota for one minute, which begins with the first line. So a frequent kind can neither
/// flood the log nor hide a rare one. It is thread-safe.
/// </summary>
/// <typeparam name="TKind">What tells one kind of line from another.</typeparam>
/// <typeparam name="TLine">Stands for a line. Equal lines pass once a minute, and count once.</typeparam>
/// <param name="linesPerKind">The quota.</param>
/// <param name="time">Measures the minute.</param>
/// <param name="report">Gets each kind that exceeded its quota, by how many lines, and the last of them.</param>
internal sealed class LogQuotas<TKind, TLine>(int linesPerKind, TimeProvider time, Action<TKind, int, TLine> report)
    : IDisposable
    where TKind : notnull
{
    private const int MaxKinds = 200;

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly Lock sync = new();
    private readonly Dictionary<TKind, HashSet<TLine>> passed = [];
    private readonly Dictionary<TKind, (int Count, TLine Last)> suppressed = [];

    // Ends the current minute. It is null until a line begins one.
    private ITimer? timer;

    /// <summary>Counts a line of one of a few kinds, and returns whether it may be logged.</summary>
    public bool TryReserveLine(TKind kind, TLine line) => TryReserveLine(kind, line, sharedKind: kind);

    /// <summary>Counts a line of a kind that callers can make up. Those beyond a limit count as a shared one.</summary>
    public bool TryReserveLine(TKind kind, TLine line, TKind sharedKind)
    {
        lock (sync)
        {
            timer ??= time.CreateTimer(_ => EndMinute(), state: null, Minute, Timeout.InfiniteTimeSpan);
            kind = passed.Count < MaxKinds || passed.ContainsKey(kind) ? kind : sharedKind;
            var lines = passed[kind] = passed.GetValueOrDefault(kind) ?? [];
            if (lines.Count < linesPerKind || lines.Contains(line))
            {
                return lines.Add(line);
            }

            suppressed[kind] = (suppressed.GetValueOrDefault(kind).Count + 1, line);
            return false;
        }
    }

    /// <summary>Reports the unfinished minute.</summary>
    public void Dispose() => EndMinute();

    private void EndMinute()
    {
        KeyValuePair<TKind, (int Count, TLine Last)>[] ended;
        lock (sync)
        {
            ended = [.. suppressed];
            suppressed.Clear();
            passed.Clear();
            timer?.Dispose();
            timer = null;
        }

        foreach (var (kind, (count, last)) in ended)
        {
            report(kind, count, last);
        }
    }
}
