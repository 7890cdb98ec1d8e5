namespace Vectron.PlacementDriver.Server.Health;

/// <summary>
/// Limits how many lines <see cref="WorkerHealthLog"/> writes per minute for each status, such as "down". The lines
/// beyond the limit are suppressed, and counted for a summary.
/// </summary>
internal sealed class HealthLogLimiter(int maxLinesPerMinute, TimeProvider time)
{
    private static readonly TimeSpan SummaryDelay = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, int> linesThisMinute = [];
    private readonly Dictionary<string, int> suppressedCounts = [];
    private long minuteStartTimestamp = time.GetTimestamp();
    private long firstSuppressedTimestamp;

    /// <summary>For each status, the number of lines that were suppressed since the last summary.</summary>
    public IReadOnlyDictionary<string, int> SuppressedCounts => suppressedCounts;

    public bool IsSummaryDue =>
        suppressedCounts.Count > 0 && time.GetElapsedTime(firstSuppressedTimestamp) >= SummaryDelay;

    /// <summary>Call this after logging a summary.</summary>
    public void ClearSuppressedCounts() => suppressedCounts.Clear();

    public void StartNewMinuteIfDue()
    {
        if (time.GetElapsedTime(minuteStartTimestamp) >= TimeSpan.FromMinutes(1))
        {
            linesThisMinute.Clear();
            minuteStartTimestamp = time.GetTimestamp();
        }
    }

    /// <summary>Counts a line, and returns whether it may be logged.</summary>
    public bool TryReserveLine(string status)
    {
        var lineCount = linesThisMinute.GetValueOrDefault(status);
        if (lineCount < maxLinesPerMinute)
        {
            linesThisMinute[status] = lineCount + 1;
            return true;
        }

        if (suppressedCounts.Count == 0)
        {
            firstSuppressedTimestamp = time.GetTimestamp();
        }

        suppressedCounts[status] = suppressedCounts.GetValueOrDefault(status) + 1;
        return false;
    }
}
