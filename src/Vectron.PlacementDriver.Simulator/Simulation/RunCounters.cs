using System.Collections.Concurrent;
using Grpc.Core;

namespace Vectron.PlacementDriver.Simulator.Simulation;

/// <summary>The counters of a run. Safe for concurrent callers.</summary>
internal sealed class RunCounters
{
    private readonly ConcurrentDictionary<(string Method, StatusCode Status), int> errors = new();
    private int registeredWorkers;
    private int heartbeats;
    private int lookups;
    private int wrongLookups;
    private int retries;
    private int createdCollections;
    private int shardsWithLeader;
    private int shardsPerCollection;

    /// <summary>The number of workers that have registered.</summary>
    public int RegisteredWorkers => registeredWorkers;

    /// <summary>The number of heartbeats that got a response.</summary>
    public int Heartbeats => heartbeats;

    /// <summary>The number of lookups that got a response.</summary>
    public int Lookups => lookups;

    /// <summary>The number of lookups that returned a wrong route.</summary>
    public int WrongLookups => wrongLookups;

    /// <summary>The total number of retries.</summary>
    public int Retries => retries;

    /// <summary>The number of collections created.</summary>
    public int CreatedCollections => createdCollections;

    /// <summary>The number of shards that had a leader at the last poll.</summary>
    public int ShardsWithLeader => shardsWithLeader;

    /// <summary>The number of shards that each collection must have; 0 while that is unknown.</summary>
    public int ShardsPerCollection => shardsPerCollection;

    /// <summary>How long heartbeats took, retries included.</summary>
    public LatencyHistogram HeartbeatLatency { get; } = new();

    /// <summary>How long lookups took, retries included.</summary>
    public LatencyHistogram LookupLatency { get; } = new();

    /// <summary>Calls that failed after all retries, by method and status.</summary>
    public IEnumerable<(string Method, StatusCode Status, int Count)> Errors => errors
        .OrderBy(error => error.Key.Method, StringComparer.Ordinal).ThenBy(error => error.Key.Status)
        .Select(error => (error.Key.Method, error.Key.Status, error.Value));

    public void CountRegisteredWorker() => Interlocked.Increment(ref registeredWorkers);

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

    /// <summary>Counts each attempt of a call, except the first, as a retry.</summary>
    public void CountRetriesAmong(int attempts) => Interlocked.Add(ref retries, Math.Max(0, attempts - 1));

    public void CountCollection() => Interlocked.Increment(ref createdCollections);

    public void SetShardsWithLeader(int count) => Volatile.Write(ref shardsWithLeader, count);

    public void CountError(string method, StatusCode status) =>
        errors.AddOrUpdate((method, status), 1, (_, count) => count + 1);

    /// <summary>Sets <see cref="ShardsPerCollection"/>, unless it is known.</summary>
    public void ExpectShardsPerCollection(int count) => Interlocked.CompareExchange(ref shardsPerCollection, count, 0);
}
