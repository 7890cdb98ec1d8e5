using System.Security.Cryptography;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Groups;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Serving;

/// <summary>A simulated worker that sends heartbeats to a real driver in real time, and serves gRPC on loopback.</summary>
public sealed partial class LiveWorker : IAsyncDisposable
{
    // Protects the simulated worker and the endpoint. The endpoint takes the same lock for each gRPC call.
    private readonly Lock stateLock = new();

    // Held during a whole heartbeat, and by methods that must not overlap with a heartbeat.
    private readonly SemaphoreSlim heartbeatLock = new(1);
    private readonly SimulatedWorker worker;
    private readonly ShardGroups groups;
    private readonly PlacementDriverClientOptions clientOptions;
    private readonly TimeProvider time;
    private readonly WorkerEndpoint endpoint;

    // StopAsync replaces the client, to close the connection to the driver.
    private PlacementDriverClient driver;

    // The first start creates the listener, which stays open until disposal.
    private WorkerListener? listener;

    // Null while the worker is stopped. After a simulated crash, the loop still runs but sends nothing.
    private BackgroundLoop? heartbeatLoop;

    /// <summary>Creates a worker without starting it. It gets its addresses when it first starts.</summary>
    internal LiveWorker(
        WorkerProfile profile, ShardGroups groups, PlacementDriverClientOptions clientOptions, TimeProvider time)
    {
        this.groups = groups;
        this.clientOptions = clientOptions;
        this.time = time;
        driver = new PlacementDriverClient(clientOptions);
        worker = new SimulatedWorker(profile, new WorkerDisk(), groups, new WorkerTally());
        endpoint = new WorkerEndpoint(worker, stateLock, groups, time);
    }

    /// <summary>The id that the driver assigned.</summary>
    public ulong Id { get; private set; }

    /// <summary>The worker's gRPC address, which stays the same across restarts.</summary>
    public string Address => worker.Profile.GrpcAddress;

    /// <summary>Whether the worker is running.</summary>
    public bool IsRunning => heartbeatLoop is not null && WithLock(() => worker.IsListening);

    /// <summary>The number of gRPC calls received.</summary>
    public int CallCount => endpoint.CallCount;

    /// <summary>
    /// Registers the worker, starts its assigned replicas and reports them. Heartbeats then continue in the background.
    /// </summary>
    public async Task StartAsync(CancellationToken cancellationToken = default)
    {
        Require(!IsRunning, "is already running");
        var isLoopLeftFromCrash = heartbeatLoop is not null;
        if (isLoopLeftFromCrash)
        {
            await StopAsync(cancellationToken);
        }

        if (listener is null)
        {
            listener = await WorkerListener.StartAsync(endpoint, cancellationToken);
            worker.Profile = worker.Profile with { GrpcAddress = listener.Address, RaftAddress = CreateRaftAddress() };
        }

        var request = worker.CreateRegistrationRequest(time.GetUtcNow());
        var response = await driver.RegisterWorkerAsync(request, cancellationToken: cancellationToken);
        lock (stateLock)
        {
            var isAccepted = worker.TryAcceptRegistration(response.Value);
            Require(isAccepted, $"cannot start with the assigned id '{response.Value.WorkerId}'");
            Id = worker.Id;
        }

        // The first heartbeat fetches the assignment list, and the second reports the started replicas.
        await SendHeartbeatAsync(cancellationToken);
        await SendHeartbeatAsync(cancellationToken);
        heartbeatLoop = new BackgroundLoop(worker.Profile.HeartbeatInterval, TrySendHeartbeatAsync);
    }

    /// <inheritdoc cref="StopAsync(CancellationToken)"/>
    public Task StopAsync() => StopAsync(CancellationToken.None);

    /// <summary>
    /// Stops the worker and keeps its disk. Calls fail with UNAVAILABLE from now on. Its connection to the driver
    /// closes, as that of a real worker does, so the driver soon suspects it.
    /// </summary>
    public async Task StopAsync(CancellationToken cancellationToken = default)
    {
        await StopSilentlyAsync(cancellationToken);
        await driver.DisposeAsync();

        // The new client connects only when the worker starts again.
        driver = new PlacementDriverClient(clientOptions);
    }

    /// <summary>
    /// Stops the worker but closes no connection, as in a power cut. The driver notices only that heartbeats are
    /// missing.
    /// </summary>
    public async Task StopSilentlyAsync(CancellationToken cancellationToken = default)
    {
        // Let any heartbeat in flight finish first, so that it cannot arrive after the worker has restarted.
        await heartbeatLock.WaitAsync(cancellationToken);
        lock (stateLock)
        {
            worker.Stop();
        }

        heartbeatLock.Release();
        await StopHeartbeatsAsync();
    }

    /// <summary>Sends a heartbeat now and applies the response. Does nothing if the worker is stopped.</summary>
    public async Task SendHeartbeatAsync(CancellationToken cancellationToken = default)
    {
        await heartbeatLock.WaitAsync(cancellationToken);
        try
        {
            var heartbeat = CreateHeartbeatIfListening();
            if (heartbeat is null)
            {
                return;
            }

            var response = await driver.HeartbeatAsync(heartbeat, cancellationToken: cancellationToken);
            lock (stateLock)
            {
                // A search may have crashed the worker while the heartbeat was in flight.
                if (!worker.IsListening)
                {
                    return;
                }

                worker.ApplyHeartbeatResponse(response.Value);
            }

            // The response may ask for membership changes. The next heartbeat waits until they commit or time out.
            while (ApplyPendingChanges() is { } retryDelay)
            {
                await Task.Delay(retryDelay, cancellationToken);
            }
        }
        finally
        {
            heartbeatLock.Release();
        }
    }

    /// <summary>Whether the worker runs a replica of a shard, and another worker leads that shard.</summary>
    public bool Follows(ulong shardId) =>
        WithLock(() => worker.RunningShards.Contains(shardId))
        && NodeIds.GetWorkerId(groups.GetView(shardId)?.Leader ?? 0) != Id;

    /// <summary>Returns the ids of a collection's vectors in this worker's running replicas.</summary>
    public string[] GetVectorIds(string collection)
    {
        lock (stateLock)
        {
            var shardIds = worker.RunningShards.Where(id => worker.FindAssignment(id)!.Collection == collection);
            var vectors = shardIds.SelectMany(id => worker.FindSearchableVectors(id) ?? []);
            return [.. vectors.Select(vector => vector.Id)];
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        using (heartbeatLock)
        await using (driver)
        await using (listener)
        {
            await StopHeartbeatsAsync();
        }
    }

    // Nobody dials the Raft address, but it identifies the worker, so it must be unique. It is a loopback address,
    // because 'vectron-pd doctor' would otherwise report workers on several machines.
    private static string CreateRaftAddress()
    {
        var octets = RandomNumberGenerator.GetBytes(3);
        return $"127.{octets[0]}.{octets[1]}.{octets[2]}:7201";
    }

    private HeartbeatRequest? CreateHeartbeatIfListening()
    {
        lock (stateLock)
        {
            return worker.IsListening ? worker.CreateHeartbeat(time.GetUtcNow()) : null;
        }
    }

    // Returns how long to wait before calling again, or null when no change is left.
    private TimeSpan? ApplyPendingChanges()
    {
        lock (stateLock)
        {
            return worker.ApplyPendingChanges(time.GetUtcNow());
        }
    }

    private ValueTask StopHeartbeatsAsync()
    {
        var loop = Interlocked.Exchange(ref heartbeatLoop, null);
        return loop is null ? ValueTask.CompletedTask : loop.DisposeAsync();
    }

    private async Task TrySendHeartbeatAsync(CancellationToken cancellationToken)
    {
        try
        {
            await SendHeartbeatAsync(cancellationToken);
        }
        catch (PlacementDriverException)
        {
            // Ignore the failure: the next heartbeat reports the full state again.
        }
    }

    private T WithLock<T>(Func<T> read)
    {
        lock (stateLock)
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
