namespace Vectron.PlacementDriver.Benchmarks.Fleets;

/// <summary>Fake workers in three zones, whose replicas take writes.</summary>
internal sealed class Fleet : IAsyncDisposable
{
    private const int ZoneCount = 3;

    /// <summary>Creates the workers, without starting them.</summary>
    public Fleet(string nodeAddress, int workerCount)
    {
        NodeAddress = nodeAddress;
        Workers =
        [
            .. Enumerable.Range(0, workerCount).Select(i => new FleetWorker(this, $"w{i}.test", $"z{i % ZoneCount}")),
        ];
    }

    /// <summary>The node that all workers connect to.</summary>
    public string NodeAddress { get; }

    /// <summary>All workers, whether or not they run.</summary>
    public IReadOnlyList<FleetWorker> Workers { get; }

    /// <summary>The shards that the workers hold.</summary>
    public FleetShards Shards { get; } = new();

    /// <summary>The registrations of all workers.</summary>
    public CallLog Registrations { get; } = new("registrations");

    /// <summary>The heartbeats of all workers.</summary>
    public CallLog Heartbeats { get; } = new("heartbeats");

    /// <inheritdoc/>
    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(Workers.Select(worker => worker.DisposeAsync().AsTask()));
}
