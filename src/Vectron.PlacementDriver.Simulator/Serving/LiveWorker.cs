using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.Simulator.Groups;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Serving;

/// <summary>A simulated worker that sends heartbeats to a real driver in real time, and serves gRPC on loopback.</summary>
public sealed class LiveWorker : IAsyncDisposable
{
    private readonly Lock gate = new();
    private readonly SemaphoreSlim heartbeatLock = new(1);
    private readonly SimulatedWorker worker;
    private readonly ShardGroups groups;
    private readonly PlacementDriverClient driver;
    private readonly TimeProvider time;
    private readonly WorkerEndpoint endpoint;
    private WorkerListener? listener;
    private BackgroundLoop? heartbeats;

    /// <summary>Creates a worker that does not run yet. It gets its addresses when it first starts.</summary>
    internal LiveWorker(WorkerProfile profile, ShardGroups groups, PlacementDriverClient driver, TimeProvider time)
    {
        (this.groups, this.driver, this.time) = (groups, driver, time);
        worker = new SimulatedWorker(profile, new WorkerDisk(), groups, new WorkerTally());
        endpoint = new WorkerEndpoint(worker, gate, groups, time);
    }

    /// <summary>The id that the driver assigned.</summary>
    public ulong Id { get; private set; }

    /// <summary>Its gRPC address, which stays the same when it restarts.</summary>
    public string Address => worker.Profile.GrpcAddress;

    /// <summary>Whether the worker is running.</summary>
    public bool IsRunning => heartbeats is not null;

    /// <summary>The number of gRPC calls received.</summary>
    public int Calls => endpoint.Calls;

    /// <summary>
    /// Registers the worker, starts its assigned replicas and reports them. Heartbeats then continue in the background.
    /// </summary>
    public async Task StartAsync(CancellationToken cancellationToken = default)
    {
        Require(!IsRunning, "is already running");
        if (listener is null)
        {
            listener = await WorkerListener.StartAsync(endpoint, cancellationToken);
            worker.Profile = worker.Profile with { GrpcAddress = listener.Address, RaftAddress = $"worker-{Guid.NewGuid():N}.simulated:7201" };
        }

        var answer = await driver.RegisterWorkerAsync(worker.Registration(time.GetUtcNow()), cancellationToken: cancellationToken);
        lock (gate)
        {
            Require(worker.Registered(answer.Value), $"cannot start under the id '{answer.Value.WorkerId}'");
            Id = worker.Id;
        }

        await BeatAsync(cancellationToken);
        await BeatAsync(cancellationToken);
        heartbeats = new BackgroundLoop(worker.Profile.Beat, TrySendHeartbeatAsync);
    }

    /// <summary>Stops the worker and keeps its disk. Calls fail with UNAVAILABLE from now on.</summary>
    public async Task StopAsync()
    {
        // Wait for a heartbeat in flight, so that it cannot arrive after the next start.
        await heartbeatLock.WaitAsync();
        lock (gate)
        {
            worker.Stop();
        }

        heartbeatLock.Release();
        await EndHeartbeatsAsync();
    }

    /// <summary>Sends a heartbeat now and applies the response. Does nothing if the worker is stopped.</summary>
    public async Task BeatAsync(CancellationToken cancellationToken = default)
    {
        await heartbeatLock.WaitAsync(cancellationToken);
        try
        {
            if (WithLock(() => worker.IsListening ? worker.NextHeartbeat(time.GetUtcNow()) : null) is not { } heartbeat)
            {
                return;
            }

            var answer = await driver.HeartbeatAsync(heartbeat, cancellationToken: cancellationToken);
            lock (gate)
            {
                worker.Obey(answer.Value);
            }

            while (WithLock(() => worker.Work(time.GetUtcNow())) is { } busyTime)
            {
                await Task.Delay(busyTime, cancellationToken);
            }
        }
        finally
        {
            heartbeatLock.Release();
        }
    }

    /// <summary>
    /// Replaces this worker's store with a copy of the donor's store. Shards that the donor lacks become empty. Both
    /// workers must be stopped.
    /// </summary>
    public void RefillFrom(LiveWorker donor)
    {
        Require(!IsRunning && !donor.IsRunning, $"and its donor {donor.Id} must both be stopped");
        foreach (var shardId in worker.Disk.Directories.Keys)
        {
            groups.Refill(shardId, Id, donor.Id);
        }
    }

    /// <summary>Drops one vector from the store, as happens when a worker stops before flushing.</summary>
    public void Lose(string vectorId)
    {
        lock (gate)
        {
            foreach (var shardId in worker.Disk.Directories.Keys)
            {
                groups.LoseVector(shardId, Id, KeyHash.Of(vectorId));
            }
        }
    }

    /// <summary>Returns the ids of a collection's vectors in this worker's running replicas.</summary>
    public string[] IdsOf(string collection) => WithLock(() => worker.RunningShards
        .Where(shardId => worker.AssignmentOf(shardId)!.Collection == collection)
        .SelectMany(shardId => worker.IndexOf(shardId) ?? [])
        .Select(vector => vector.Id)
        .ToArray());

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await EndHeartbeatsAsync();
        if (listener is not null)
        {
            await listener.DisposeAsync();
        }

        heartbeatLock.Dispose();
    }

    private ValueTask EndHeartbeatsAsync() => Interlocked.Exchange(ref heartbeats, null)?.DisposeAsync() ?? ValueTask.CompletedTask;

    private async Task TrySendHeartbeatAsync(CancellationToken cancellationToken)
    {
        try
        {
            await BeatAsync(cancellationToken);
        }
        catch (PlacementDriverException)
        {
            // The next heartbeat reports everything again.
        }
    }

    private T WithLock<T>(Func<T> read)
    {
        lock (gate)
        {
            return read();
        }
    }

    private void Require(bool condition, string problem)
    {
        if (!condition)
        {
            throw new InvalidOperationException($"worker {Id} {problem}");
        }
    }
}
