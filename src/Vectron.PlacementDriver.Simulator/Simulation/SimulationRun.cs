using System.Collections.Immutable;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Client.Routes;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Groups;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Simulation;

/// <summary>Runs simulated workers and gateways against a real driver.</summary>
internal sealed class SimulationRun : IAsyncDisposable
{
    private readonly SimulationOptions options;
    private readonly TimeProvider time;
    private readonly long start;
    private readonly ImmutableArray<PlacementDriverClient> clients;
    private readonly ImmutableArray<SimulatedWorker> workers;
    private readonly ShardGroups groups;
    private readonly KnownRoutes routes = new();
    private readonly ContractInspector inspector = new(ContractChecks.ForConcurrentCallsWithDeletions());
    private CancellationTokenSource processLifetime = new();
    private TimeSpan? timeToAllLeaders;

    /// <summary>Creates a run without sending anything.</summary>
    public SimulationRun(SimulationOptions options, TimeProvider time)
    {
        this.options = options;
        this.time = time;
        start = time.GetTimestamp();
        groups = new ShardGroups((ulong)options.Seed, time);
        // Create one client per node, each starting at a different address. This spreads the load over all nodes with
        // few connections.
        clients =
        [
            .. options.Addresses.Select((_, first) => new PlacementDriverClient(
                new PlacementDriverClientOptions
                {
                    Addresses = [.. options.Addresses.Skip(first), .. options.Addresses.Take(first)],
                },
                time)),
        ];
        workers =
        [
            .. Enumerable.Range(1, options.Workers).Select(number => new SimulatedWorker(
                options.ProfileOf(number),
                new WorkerDisk(),
                groups,
                Tally)),
        ];
    }

    /// <summary>Call counts and latencies so far.</summary>
    public RunCounters Counters { get; } = new();

    /// <summary>Counts of the workers' actions so far.</summary>
    public WorkerTally Tally { get; } = new();

    /// <summary>The number of contract breaches so far.</summary>
    public int BreachCount => inspector.Count;

    /// <summary>Time since the run began.</summary>
    public TimeSpan Elapsed => time.GetElapsedTime(start);

    /// <summary>Restarts every worker's process; disks are kept.</summary>
    public async Task RestartWorkersAsync()
    {
        // Do not dispose the old source: loops may still link to its token, and it holds no timer.
        var old = Interlocked.Exchange(ref processLifetime, new CancellationTokenSource());
        await old.CancelAsync();
    }

    /// <summary>Runs for the whole duration, or until cancelled, and returns the report.</summary>
    /// <exception cref="UsedDriverException">The driver knows workers of an earlier run with this seed.</exception>
    public async Task<SimulationReport> RunAsync(CancellationToken cancellationToken)
    {
        await RefuseUsedDriverAsync(cancellationToken);
        using var timeout = new CancellationTokenSource(options.Duration, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        await Task.WhenAll(
        [
            .. workers.Select((worker, i) => RunWorkerAsync(worker, i, stop.Token)),
            RunUntilStoppedAsync(RunGatewaysAsync, stop.Token),
            RunUntilStoppedAsync(RestartAtScheduledTimeAsync, stop.Token),
        ]);
        return new SimulationReport
        {
            Options = options,
            CollectionsDeleted = OwnCollections.Count(name => inspector.Cluster.Collections.GetValueOrDefault(name) is { Deleted: true }),
            Shards = OwnRoutes.Sum(collection => collection.Shards.Length),
            ShardsWithLeader = OwnRoutes.Sum(KnownRoutes.CountShardsWithLeader),
            TimeToAllLeaders = timeToAllLeaders,
            Spread = PlacementSpread.Of(workers.Select(worker => worker.Profile.GrpcAddress), routes.All),
            Counters = Counters,
            Tally = Tally,
            Breaches = inspector.Breaches,
        };
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var client in clients)
        {
            await client.DisposeAsync();
        }

        processLifetime.Dispose();
    }

    private static async Task RunUntilStoppedAsync(Func<CancellationToken, Task> work, CancellationToken stop)
    {
        try
        {
            await work(stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The run is over.
        }
    }

    // The simulated disks of earlier runs are gone, so the workers of those runs would seem to have lost all data.
    private async Task RefuseUsedDriverAsync(CancellationToken cancellationToken)
    {
        var calls = CreateCalls("before the run", 0);
        var listed = await calls.CallAsync(
            "ListWorkers", new ListWorkersRequest(), calls.Client.ListWorkersAsync, cancellationToken);
        var firstWorkerAddress = workers[0].Profile.RaftAddress;
        if (listed is not { Response: var response })
        {
            return;
        }

        if (response.Workers.Any(worker => worker.RaftAddress == firstWorkerAddress))
        {
            throw new UsedDriverException(
                $"the driver already knows {firstWorkerAddress} from an earlier run: choose another --seed or an empty driver");
        }

        if (response.Workers.Count(worker => worker.Healthy) is > 0 and var liveWorkerCount)
        {
            throw new UsedDriverException(
                $"the driver has {liveWorkerCount} live worker(s) of its own: simulated workers cannot form shard groups with them");
        }
    }

    private async Task RunWorkerAsync(SimulatedWorker worker, int number, CancellationToken stop)
    {
        var calls = CreateCalls(worker.Profile.RaftAddress, number);
        var loop = new WorkerLoop(worker, calls, options, Counters, inspector, CreateInquiry(calls), time);
        // Spread the workers over one interval, so that heartbeats are not in sync.
        var delay = options.Beat * number / options.Workers;
        using var workerLifetime = CancellationTokenSource.CreateLinkedTokenSource(stop);
        if (options.KillWorkerAt is { } killAt && number == options.Seed % options.Workers)
        {
            workerLifetime.CancelAfter(killAt > Elapsed ? killAt - Elapsed : TimeSpan.Zero);
        }

        while (!workerLifetime.IsCancellationRequested)
        {
            using var process = CancellationTokenSource.CreateLinkedTokenSource(workerLifetime.Token, processLifetime.Token);
            await loop.RunAsync(delay, process.Token);
        }
    }

    private async Task RestartAtScheduledTimeAsync(CancellationToken stop)
    {
        if (options.RestartWorkersAt is { } moment)
        {
            await Task.Delay(moment > Elapsed ? moment - Elapsed : TimeSpan.Zero, time, stop);
            await RestartWorkersAsync();
        }
    }

    private async Task RunGatewaysAsync(CancellationToken stop)
    {
        var gateways = Enumerable.Range(0, options.Gateways)
            .Select(number => CreateCalls($"gateway-{number + 1}", number))
            .Select(calls => new GatewayLoop(calls, options, routes, groups, Counters, inspector, CreateInquiry(calls), time))
            .ToArray();
        await WaitForWorkersAsync(stop);
        await gateways[0].CreateCollectionsAsync(stop);
        await Task.WhenAll(
        [
            gateways[0].WatchAsync(stop),
            RecordTimeToLeadersAsync(stop),
            .. gateways.Select((gateway, number) => LookUpAsync(gateway, number, stop)),
        ]);
    }

    private Task LookUpAsync(GatewayLoop gateway, int number, CancellationToken stop) =>
        options.LookupsPerSecond == 0
            ? Task.CompletedTask
            : gateway.LookUpAsync(
                new Random(options.Seed + number),
                TimeSpan.FromSeconds((double)options.Gateways / options.LookupsPerSecond),
                stop);

    // The driver places shards on a worker only after its first heartbeat.
    private async Task WaitForWorkersAsync(CancellationToken stop)
    {
        while (Counters.Registered < options.Workers || Counters.Beats < options.Workers)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(100), time, stop);
        }
    }

    private async Task RecordTimeToLeadersAsync(CancellationToken stop)
    {
        while (Counters.ShardsWithLeader < options.Collections * options.ShardsExpected)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(100), time, stop);
        }

        timeToAllLeaders = Elapsed;
    }

    // The collections of this run. Other clients may create and delete other collections at the same time.
    private IEnumerable<string> OwnCollections => Enumerable.Range(0, options.Collections).Select(options.CollectionOf);

    private IEnumerable<CollectionRoutes> OwnRoutes => OwnCollections.Select(routes.Find).OfType<CollectionRoutes>();

    private CollectionInquiry CreateInquiry(DriverCalls calls) => new(calls, inspector, groups);

    private DriverCalls CreateCalls(string source, int number) =>
        new(source, clients[number % clients.Length], Counters, inspector, time);
}
