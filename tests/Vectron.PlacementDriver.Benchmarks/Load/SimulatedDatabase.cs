using System.Collections.Immutable;
using System.Diagnostics;
using System.Globalization;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Client.Workers;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Groups;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Benchmarks.Load;

/// <summary>Runs the simulator's workers and its gateway in real time. The workers are spread over the nodes of a driver.</summary>
internal sealed class SimulatedDatabase : IAsyncDisposable
{
    /// <summary>The zone of all workers.</summary>
    public const string Zone = "simulated";

    private static readonly TimeSpan ClientTimeout = TimeSpan.FromSeconds(10);

    private readonly Lock sync = new();
    private readonly Stopwatch stopwatch = Stopwatch.StartNew();
    private readonly Timeline timeline = new(DateTimeOffset.UtcNow);
    private readonly CancellationTokenSource stop = new();
    private readonly List<PlacementDriverClient> clients = [];
    private readonly List<RemoteDriver> drivers = [];
    private readonly List<Task> tasks = [];
    private readonly SimulatedGateway gateway;

    /// <summary>Starts the workers.</summary>
    /// <param name="nodes">The nodes' gRPC addresses.</param>
    /// <param name="watches">Whether <see cref="PlacementWorker"/> sends the heartbeats, instead of a ticker.</param>
    /// <param name="workerCount">The number of workers.</param>
    public SimulatedDatabase(ImmutableArray<string> nodes, bool watches, int workerCount = 3)
    {
        var groups = new ShardGroups(1, timeline, GroupTimings.Realistic);
        var workers = Enumerable.Range(0, workerCount).Select(index => new SimulatedWorker(
            new WorkerProfile($"worker-{index}.simulated:6201", $"worker-{index}.simulated:7201") { Kind = WorkerKind.Today, Zone = Zone }, new WorkerDisk(), groups, new WorkerTally())).ToArray();
        var routes = new CachedRoutes(timeline, CreateNetwork(nodes[^1]), CachedRoutes.TimeToLive, CachedRoutes.MaxResolveLifetime);
        gateway = new SimulatedGateway(timeline, routes, [], address => Array.Find(workers, worker => worker.Profile.GrpcAddress == address), new Random(1));
        foreach (var (index, worker) in workers.Index())
        {
            if (watches)
            {
                tasks.Add(RunPlacementWorkerAsync(worker, CreateClient(nodes[index % nodes.Length])));
            }
            else
            {
                new WorkerProcess(index + 1, worker, timeline, CreateNetwork(nodes[index % nodes.Length]), _ => { }).Start(worker.Profile.HeartbeatInterval * index / workers.Length);
            }
        }

        tasks.Add(RunTimelineAsync());
    }

    /// <inheritdoc cref="SimulatedGateway.WriteFirst"/>
    public Task<bool> WriteFirstAsync(string collection)
    {
        var completion = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (sync)
        {
            gateway.WriteFirst(collection, completion.SetResult);
        }

        return completion.Task;
    }

    public async ValueTask DisposeAsync()
    {
        await stop.CancelAsync();
        await Task.WhenAll(tasks).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(clients.Select(client => client.DisposeAsync().AsTask()));
        stop.Dispose();
    }

    private static Assignment ToAssignment(ShardAssignment shard) => new()
    {
        ShardId = shard.ShardId,
        Collection = shard.Collection,
        Range = shard.Range,
        Replicas = shard.Replicas,
        Epoch = shard.Epoch,
        InitialMembers = shard.InitialMembers,
        ShouldBootstrap = shard.Bootstrap,
    };

    // Vectron's clients allow a call 10 s, and do not cut it into attempts.
    private PlacementDriverClient CreateClient(string node)
    {
        clients.Add(new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [node], CallTimeout = ClientTimeout, AttemptTimeout = ClientTimeout }));
        return clients[^1];
    }

    private Network CreateNetwork(string node)
    {
        drivers.Add(new RemoteDriver(CreateClient(node), _ => { }));
        return new Network(drivers[^1], timeline, new ContractInspector([]), new Random(1), NetworkQuality.Perfect);
    }

    private Task RunPlacementWorkerAsync(SimulatedWorker worker, PlacementDriverClient client)
    {
        PlacementWorker placementWorker = null!;
        placementWorker = new PlacementWorker(client, new WorkerCallbacks
        {
            Describe = () => worker.CreateRegistrationRequest(DateTimeOffset.UtcNow),
            Report = () =>
            {
                lock (sync)
                {
                    worker.TryAcceptRegistration(new RegisterWorkerResponse { Success = true, WorkerId = placementWorker.WorkerId.ToString(CultureInfo.InvariantCulture) });
                    return worker.CreateHeartbeat(timeline.GetUtcNow());
                }
            },
            Apply = (assignments, _) =>
            {
                lock (sync)
                {
                    worker.ApplyAssignments([.. assignments.Select(ToAssignment)]);
                    return Task.CompletedTask;
                }
            },
        });
        return placementWorker.RunAsync(stop.Token);
    }

    private async Task RunTimelineAsync()
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(5));
        while (await timer.WaitForNextTickAsync(stop.Token))
        {
            lock (sync)
            {
                timeline.RunUntil(stopwatch.Elapsed);
                foreach (var driver in drivers)
                {
                    while (driver.PendingCallbacks.TryRead(out var handleResponse))
                    {
                        handleResponse();
                    }
                }
            }
        }
    }
}
