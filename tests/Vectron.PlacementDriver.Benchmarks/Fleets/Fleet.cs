namespace Vectron.PlacementDriver.Benchmarks.Fleets;

/// <summary>Fake workers in three zones, whose replicas take writes.</summary>
internal sealed class Fleet : IAsyncDisposable
{
    private const int ZoneCount = 3;

    private int exitCount;

    /// <summary>Creates the workers, without starting them.</summary>
    public Fleet(string nodeAddress, int workerCount)
    {
        NodeAddress = nodeAddress;
        Workers =
        [
            .. Enumerable.Range(0, workerCount).Select(i => new FleetWorker(this, $"w{i}.test", $"z{i % ZoneCount}")),
        ];
    }

    /// <summary>The node that workers connect to from now on, as their proxies would choose it.</summary>
    public string NodeAddress { get; set; }

    /// <summary>All workers, whether or not they run.</summary>
    public IReadOnlyList<FleetWorker> Workers { get; }

    /// <summary>The shards that the workers hold.</summary>
    public FleetShards Shards { get; } = new();

    /// <summary>The registrations of all workers.</summary>
    public CallLog Registrations { get; } = new("registrations");

    /// <summary>The calls to ListWorkers, with which workers look for a node.</summary>
    public CallLog Probes { get; } = new("probes");

    /// <summary>How often a worker has exited at its start.</summary>
    public int ExitCount => exitCount;

    /// <summary>The heartbeats of all workers.</summary>
    public CallLog Heartbeats { get; } = new("heartbeats");

    /// <summary>Counts a worker that exits at its start.</summary>
    public void CountExit() => Interlocked.Increment(ref exitCount);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(Workers.Select(worker => worker.DisposeAsync().AsTask()));
}
