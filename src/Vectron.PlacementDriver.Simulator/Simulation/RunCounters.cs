using System.Collections.Concurrent;
using Grpc.Core;

namespace Vectron.PlacementDriver.Simulator.Simulation;

/// <summary>The counters of a run. Safe for concurrent callers.</summary>
internal sealed class RunCounters
{
    private readonly ConcurrentDictionary<(string Method, StatusCode Status), int> errors = new();
    private int registered;
    private int heartbeats;
    private int lookups;
    private int wrongLookups;
    private int retries;
    private int collections;
    private int shardsWithLeader;

    /// <summary>Workers that got an id.</summary>
    public int Registered => registered;

    /// <summary>Heartbeats answered.</summary>
    public int Beats => heartbeats;

    /// <summary>Lookups answered.</summary>
    public int Lookups => lookups;

    /// <summary>Lookups answered wrongly.</summary>
    public int Wrong => wrongLookups;

    /// <summary>The total number of retries.</summary>
    public int Retries => retries;

    /// <summary>Collections created.</summary>
    public int Collections => collections;

    /// <summary>Shards that had a leader when the driver was last asked.</summary>
    public int ShardsWithLeader => shardsWithLeader;

    /// <summary>How long heartbeats took, retries included.</summary>
    public LatencyHistogram HeartbeatLatency { get; } = new();

    /// <summary>How long lookups took, retries included.</summary>
    public LatencyHistogram LookupLatency { get; } = new();

    /// <summary>Calls that failed after all retries, by method and status.</summary>
    public IEnumerable<(string Method, StatusCode Status, int Count)> Errors => errors
        .OrderBy(error => error.Key.Method, StringComparer.Ordinal).ThenBy(error => error.Key.Status)
        .Select(error => (error.Key.Method, error.Key.Status, error.Value));

    public void CountRegistered() => Interlocked.Increment(ref registered);

    public void CountHeartbeat(TimeSpan latency)
    {
        Interlocked.Increment(ref heartbeats);
        HeartbeatLatency.Record(latency);
    }

    public void CountLookup(TimeSpan latency)
    {
        Interlocked.Increment(ref lookups);
        LookupLatency.Record(latency);
    }

    public void CountWrongLookup() => Interlocked.Increment(ref wrongLookups);

    public void CountAttempts(int attempts) => Interlocked.Add(ref retries, Math.Max(0, attempts - 1));

    public void CountCollection() => Interlocked.Increment(ref collections);

    public void SetShardsWithLeader(int count) => Volatile.Write(ref shardsWithLeader, count);

    public void CountError(string method, StatusCode status) =>
        errors.AddOrUpdate((method, status), 1, (_, count) => count + 1);
}
