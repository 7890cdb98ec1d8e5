using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Health;

namespace Vectron.PlacementDriver.Server.Health;

/// <summary>
/// Shares one health report between the API, the page and the metrics. Building a report scans the whole state, so
/// reports are built on demand and by one caller at a time.
/// </summary>
internal sealed class HealthReports(TimeProvider time)
{
    // Periodic readers reuse a report for this many times as long as it took to build. That limits building reports
    // to 5 % of a core.
    private const int LifetimeFactor = 20;

    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(5);

    private readonly Lock sync = new();
    private Entry? latest;

    /// <summary>Returns the health of a state.</summary>
    public EvaluatedState Of(PlacementSnapshot snapshot)
    {
        lock (sync)
        {
            if (latest is { State: var cached } && ReferenceEquals(cached.Snapshot, snapshot))
            {
                return cached;
            }

            var startedAt = time.GetTimestamp();
            var evaluated = new EvaluatedState(snapshot, HealthReport.Of(snapshot));
            var lifetime = time.GetElapsedTime(startedAt) * LifetimeFactor;
            latest = new Entry(evaluated, time.GetTimestamp(), lifetime < MaxAge ? lifetime : MaxAge);
            return evaluated;
        }
    }

    /// <summary>Returns the health of a state, but in a large cluster the result may be a few seconds old.</summary>
    public EvaluatedState Recent(PlacementSnapshot snapshot)
    {
        lock (sync)
        {
            return latest is { } entry && time.GetElapsedTime(entry.MadeAt) < entry.Lifetime ? entry.State : Of(snapshot);
        }
    }

    private sealed record Entry(EvaluatedState State, long MadeAt, TimeSpan Lifetime);
}
