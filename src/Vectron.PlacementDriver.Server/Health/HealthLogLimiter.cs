using Vectron.PlacementDriver.Server.Diagnostics;

namespace Vectron.PlacementDriver.Server.Health;

/// <summary>
/// Limits how many lines <see cref="WorkerHealthLog"/> writes per minute for each status, such as "down". The lines
/// beyond the limit are suppressed, and counted for a summary.
/// </summary>
internal sealed class HealthLogLimiter(int maxLinesPerMinute, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan SummaryDelay = TimeSpan.FromSeconds(10);

    private readonly LogWindow<string, int> window = new(time);
    private readonly Dictionary<string, int> suppressedCounts = [];
    private long firstSuppressedTimestamp;

    /// <summary>For each status, the number of lines that were suppressed since the last summary.</summary>
    public IReadOnlyDictionary<string, int> SuppressedCounts => suppressedCounts;

    public bool IsSummaryDue =>
        suppressedCounts.Count > 0 && time.GetElapsedTime(firstSuppressedTimestamp) >= SummaryDelay;

    /// <summary>Call this after logging a summary.</summary>
    public void ClearSuppressedCounts() => suppressedCounts.Clear();

    /// <inheritdoc/>
    public void Dispose() => window.Dispose();

    /// <summary>Counts a line, and returns whether it may be logged.</summary>
    public bool TryReserveLine(string status)
    {
        var isWithinLimit = window.TryReserveLine(counts =>
        {
            counts[status] = counts.GetValueOrDefault(status) + 1;
            return counts[status] <= maxLinesPerMinute;
        });
        if (isWithinLimit)
        {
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
