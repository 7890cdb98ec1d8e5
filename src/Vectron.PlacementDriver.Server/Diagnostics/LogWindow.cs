namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>
/// Keeps a tally for each kind of log line during one minute, which begins with the first line. It is thread-safe.
/// </summary>
/// <typeparam name="TKind">What tells one kind of line from another.</typeparam>
/// <typeparam name="TTally">What a limiter remembers about a kind.</typeparam>
/// <param name="time">Measures the minute.</param>
/// <param name="report">Called with each tally when the minute has ended, outside the lock; may be null.</param>
internal sealed class LogWindow<TKind, TTally>(TimeProvider time, Action<TKind, TTally>? report = null) : IDisposable
    where TKind : notnull
{
    private readonly Lock sync = new();
    private readonly Dictionary<TKind, TTally> tallies = [];

    // Ends the current minute. It is null until a line begins one.
    private ITimer? timer;

    /// <summary>Runs a function that counts a line in this minute's tallies, and says whether to log it.</summary>
    public bool TryReserveLine(Func<Dictionary<TKind, TTally>, bool> count)
    {
        lock (sync)
        {
            timer ??= time.CreateTimer(_ => End(), state: null, TimeSpan.FromMinutes(1), Timeout.InfiniteTimeSpan);
            return count(tallies);
        }
    }

    /// <summary>Ends the minute now, and reports its tallies.</summary>
    public void End()
    {
        KeyValuePair<TKind, TTally>[] ended;
        lock (sync)
        {
            ended = [.. tallies];
            tallies.Clear();
            timer?.Dispose();
            timer = null;
        }

        foreach (var (kind, tally) in ended)
        {
            report?.Invoke(kind, tally);
        }
    }

    /// <summary>Stops the timer without a report.</summary>
    public void Dispose() => timer?.Dispose();
}
