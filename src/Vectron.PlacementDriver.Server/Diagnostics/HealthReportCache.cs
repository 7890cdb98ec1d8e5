using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>
/// Shares one health report between the API, the page and the metrics. Building a report scans the whole state, so
/// reports are built on demand and by one caller at a time.
/// </summary>
internal sealed class HealthReportCache(TimeProvider time) : IDisposable
{
    // GetRecent reuses a report until it expires. A report's lifetime is the time that it took to build, multiplied by
    // this factor. This limits the time spent building reports to 5% of one core.
    private const int LifetimeFactor = 20;

    private static readonly TimeSpan MaxLifetime = TimeSpan.FromSeconds(5);

    private readonly Lock sync = new();
    private Entry? latest;

    // A report keeps its whole state in memory, and the next caller may come days later. So this timer drops it.
    private ITimer? dropTimer;

    /// <summary>Returns the health report for exactly this snapshot.</summary>
    public EvaluatedState GetOrCreate(PlacementSnapshot snapshot)
    {
        lock (sync)
        {
            if (latest is not null && ReferenceEquals(latest.State.Snapshot, snapshot))
            {
                return latest.State;
            }

            var startTimestamp = time.GetTimestamp();
            var evaluated = new EvaluatedState(snapshot, HealthReport.Of(snapshot));
            var lifetime = time.GetElapsedTime(startTimestamp) * LifetimeFactor;
            if (lifetime > MaxLifetime)
            {
                lifetime = MaxLifetime;
            }

            latest = new Entry(evaluated, time.GetTimestamp(), lifetime);
            dropTimer?.Dispose();
            dropTimer = time.CreateTimer(_ => Drop(), state: null, MaxLifetime, Timeout.InfiniteTimeSpan);
            return evaluated;
        }
    }

    /// <summary>
    /// Returns a recent health report. In a large cluster, the report may be a few seconds older than the given
    /// snapshot.
    /// </summary>
    public EvaluatedState GetRecent(PlacementSnapshot snapshot)
    {
        lock (sync)
        {
            if (latest is not null && time.GetElapsedTime(latest.CreatedTimestamp) < latest.Lifetime)
            {
                return latest.State;
            }

            return GetOrCreate(snapshot);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => Drop();

    private void Drop()
    {
        lock (sync)
        {
            dropTimer?.Dispose();
            latest = null;
        }
    }

    private sealed record Entry(EvaluatedState State, long CreatedTimestamp, TimeSpan Lifetime);
}
