using System.Collections.Immutable;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Groups;
using Vectron.PlacementDriver.Simulator.Probing;
using Vectron.PlacementDriver.Simulator.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Simulator.Simulation;

/// <summary>Runs simulated workers and gateways against a real driver.</summary>
/// <remarks>
/// They normally share a few instances of the client library. With <see cref="SimulationOptions.Probes"/>, each gets
/// its own <see cref="ProbingClient"/>, which chooses a node as Vectron's Go programs do.
/// </remarks>
internal sealed class SimulationRun : IAsyncDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly SimulationOptions options;
    private readonly TimeProvider time;
    private readonly long startTimestamp;
    private readonly ImmutableArray<PlacementDriverClient> clients;
    private readonly ImmutableArray<SimulatedWorker> workers;
    private readonly ImmutableArray<ProbingClient> probingGateways = [];
    private readonly ShardGroups groups;
    private readonly KnownRoutes routes = new();
    private readonly ContractInspector inspector = new(ContractChecks.ForConcurrentCallsWithDeletions());

    // A restart replaces this source and cancels the old one. That ends the current process of every worker.
    private CancellationTokenSource nextRestart = new();
    private TimeSpan? timeToAllLeaders;

    /// <summary>Creates a run without sending anything.</summary>
    public SimulationRun(SimulationOptions options, TimeProvider time)
    {
        this.options = options;
        this.time = time;
        startTimestamp = time.GetTimestamp();
        groups = new ShardGroups((ulong)options.Seed, time);

        // Create one client per node. Each client tries a different node first. This spreads the load over all nodes
        // and needs only a few connections.
        clients = [.. Enumerable.Range(0, options.Addresses.Length).Select(CreateClient)];
        if (options.Probes)
        {
            probingGateways = [.. Enumerable.Range(0, options.Gateways).Select(_ => CreateProbingGateway())];
        }

        workers = [.. Enumerable.Range(1, options.Workers).Select(CreateWorker)];
    }

    /// <summary>Call counts and latencies so far.</summary>
    public RunCounters Counters { get; } = new();

    /// <summary>Counts of the workers' actions so far.</summary>
    public WorkerTally Tally { get; } = new();

    /// <summary>The number of contract violations so far.</summary>
    public int BreachCount => inspector.BreachCount;

    /// <summary>Time since the run began.</summary>
    public TimeSpan Elapsed => time.GetElapsedTime(startTimestamp);

    /// <summary>Restarts every worker's process; disks are kept.</summary>
    public async Task RestartWorkersAsync()
    {
        // Do not dispose the old source, because a worker loop may still use its token. The source has no timer, so
        // nothing leaks.
        var dueRestart = Interlocked.Exchange(ref nextRestart, new CancellationTokenSource());
        await dueRestart.CancelAsync();
    }

    /// <summary>Runs for the whole duration, or until cancelled, and returns the report.</summary>
    /// <exception cref="DriverNotEmptyException">
    /// The driver has live workers, or knows workers of an earlier run with this seed.
    /// </exception>
    public async Task<SimulationReport> RunAsync(CancellationToken cancellationToken)
    {
        await EnsureDriverIsUnusedAsync(cancellationToken);
        using var timeout = new CancellationTokenSource(options.Duration, time);
        using var stopSource = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        await Task.WhenAll(
        [
            .. workers.Select((worker, i) => RunWorkerAsync(worker, i, stopSource.Token)),
            RunUntilStoppedAsync(RunGatewaysAsync, stopSource.Token),
            RunUntilStoppedAsync(RestartAtScheduledTimeAsync, stopSource.Token),
        ]);
        return CreateReport();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var client in clients)
        {
            await client.DisposeAsync();
        }

        foreach (var gateway in probingGateways)
        {
            gateway.Dispose();
        }

        nextRestart.Dispose();
    }

    private PlacementDriverClient CreateClient(int firstNodeIndex)
    {
        var rotatedAddresses = options.Addresses.Skip(firstNodeIndex).Concat(options.Addresses.Take(firstNodeIndex));
        return new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [.. rotatedAddresses] }, time);
    }

    private ProbingClient CreateProbingGateway() => ProbingClient.ForGateway(options.Addresses, time);

    private SimulatedWorker CreateWorker(int number) =>
        new(options.CreateWorkerProfile(number), new WorkerDisk(), groups, Tally);

    private static async Task RunUntilStoppedAsync(Func<CancellationToken, Task> work, CancellationToken stopToken)
    {
        try
        {
            await work(stopToken);
        }
        catch (OperationCanceledException) when (stopToken.IsCancellationRequested)
        {
            // The run is over.
        }
    }

    // Simulated disks do not outlive a run. If a run reused the workers of an earlier run, those workers would appear
    // to have lost all their data.
    private async Task EnsureDriverIsUnusedAsync(CancellationToken cancellationToken)
    {
        var driver = CreateCheckedClient("before the run", callerIndex: 0);
        var listResult = await driver.CallAsync(
            "ListWorkers", new ListWorkersRequest(), driver.Client.ListWorkersAsync, cancellationToken);
        var firstWorkerAddress = workers[0].Profile.RaftAddress;
        if (listResult is null)
        {
            // The driver did not answer. Start anyway, because the workers retry until they are registered.
            return;
        }

        var knownWorkers = listResult.Value.Response.Workers;
        if (knownWorkers.Any(worker => worker.RaftAddress == firstWorkerAddress))
        {
            throw new DriverNotEmptyException(
                $"the driver already knows {firstWorkerAddress} from an earlier run: choose another --seed or an empty driver");
        }

        var liveWorkerCount = knownWorkers.Count(worker => worker.Healthy);
        if (liveWorkerCount > 0)
        {
            throw new DriverNotEmptyException(
                $"the driver has {Plural.Of(liveWorkerCount, "live worker")} of its own: simulated workers cannot form shard groups with them");
        }
    }

    private async Task RunWorkerAsync(SimulatedWorker worker, int workerIndex, CancellationToken stopToken)
    {
        using var probingClient = options.Probes ? ProbingClient.ForWorker(options.Addresses, time) : null;
        var driver = CreateCheckedClient(worker.Profile.RaftAddress, workerIndex, probingClient);
        var collections = CreateCollectionVerifier(driver);
        var lostDisks = new LostDiskVerifier(driver, groups);
        var loop = new WorkerLoop(worker, driver, options, Counters, inspector, collections, lostDisks, time);

        // Stagger the starts over one heartbeat interval, so that heartbeats are not in sync.
        var delay = options.HeartbeatInterval * workerIndex / options.Workers;
        using var stopOrKill = CancellationTokenSource.CreateLinkedTokenSource(stopToken);
        ScheduleKillIfVictim(workerIndex, stopOrKill);

        // Each round runs one process of the worker. A restart ends the round, and a kill or dismissal the loop.
        while (!stopOrKill.IsCancellationRequested && !loop.IsDismissed)
        {
            using var processEnd = CancellationTokenSource.CreateLinkedTokenSource(stopOrKill.Token, nextRestart.Token);
            await loop.RunAsync(delay, processEnd.Token);
            probingClient?.Disconnect();
        }
    }

    private void ScheduleKillIfVictim(int workerIndex, CancellationTokenSource stopOrKill)
    {
        var victimIndex = options.Seed % options.Workers;
        if (workerIndex == victimIndex && options.KillWorkerAt is { } killAt)
        {
            stopOrKill.CancelAfter(GetTimeUntil(killAt));
        }
    }

    private async Task RestartAtScheduledTimeAsync(CancellationToken stopToken)
    {
        if (options.RestartWorkersAt is { } restartAt)
        {
            await Task.Delay(GetTimeUntil(restartAt), time, stopToken);
            await RestartWorkersAsync();
        }
    }

    private TimeSpan GetTimeUntil(TimeSpan dueAt) => dueAt > Elapsed ? dueAt - Elapsed : TimeSpan.Zero;

    private async Task RunGatewaysAsync(CancellationToken stopToken)
    {
        var gateways = Enumerable.Range(0, options.Gateways).Select(CreateGateway).ToArray();
        await WaitForWorkersAsync(stopToken);
        await gateways[0].CreateCollectionsAsync(stopToken);
        await Task.WhenAll(
        [
            gateways[0].PollCollectionsAsync(stopToken),
            RecordTimeToLeadersAsync(stopToken),
            .. gateways.Select((gateway, index) => LookUpAsync(gateway, index, stopToken)),
        ]);
    }

    private GatewayLoop CreateGateway(int gatewayIndex)
    {
        var probingClient = options.Probes ? probingGateways[gatewayIndex] : null;
        var driver = CreateCheckedClient($"gateway-{gatewayIndex + 1}", gatewayIndex, probingClient);
        var verifier = CreateCollectionVerifier(driver);
        return new GatewayLoop(driver, options, routes, groups, Counters, inspector, verifier, time);
    }

    // The driver places shards on a worker only after that worker has sent a heartbeat.
    private async Task WaitForWorkersAsync(CancellationToken stopToken)
    {
        while (Counters.RegisteredWorkers < options.Workers || Counters.Heartbeats < options.Workers)
        {
            await Task.Delay(PollInterval, time, stopToken);
        }
    }

    private async Task RecordTimeToLeadersAsync(CancellationToken stopToken)
    {
        while (Counters.ShardsWithLeader < options.Collections * Math.Max(1, Counters.ShardsPerCollection))
        {
            await Task.Delay(PollInterval, time, stopToken);
        }

        timeToAllLeaders = Elapsed;
    }

    private Task LookUpAsync(GatewayLoop gateway, int gatewayIndex, CancellationToken stopToken)
    {
        if (options.LookupsPerSecond == 0)
        {
            return Task.CompletedTask;
        }

        // The gateways share the total rate of lookups equally.
        var interval = TimeSpan.FromSeconds((double)options.Gateways / options.LookupsPerSecond);
        return gateway.LookUpAsync(new Random(options.Seed + gatewayIndex), interval, stopToken);
    }

    private SimulationReport CreateReport()
    {
        // The known routes also cover the collections of other clients, which the counts must leave out.
        var ownNames = Enumerable.Range(0, options.Collections).Select(options.GetCollectionName).ToHashSet();
        var ownRoutes = routes.All.Where(collection => ownNames.Contains(collection.Collection)).ToArray();
        return new SimulationReport
        {
            Options = options,
            CollectionsDeleted = ownNames.Count(IsCollectionDeleted),
            Shards = ownRoutes.Sum(collection => collection.Shards.Length),
            ShardsWithLeader = ownRoutes.Sum(KnownRoutes.CountShardsWithLeader),
            TimeToAllLeaders = timeToAllLeaders,
            Spread = PlacementSpread.Of(workers.Select(worker => worker.Profile.GrpcAddress), routes.All),
            Counters = Counters,
            Tally = Tally,
            Breaches = inspector.Breaches,
        };
    }

    private bool IsCollectionDeleted(string name) =>
        inspector.Cluster.Collections.GetValueOrDefault(name) is { IsDeleted: true };

    private CollectionVerifier CreateCollectionVerifier(CheckedDriverClient driver) => new(driver, inspector, groups);

    private CheckedDriverClient CreateCheckedClient(string source, int callerIndex, ProbingClient? probingClient = null)
    {
        var sharedClient = clients[callerIndex % clients.Length];
        return new CheckedDriverClient(source, sharedClient, Counters, inspector, time, probingClient);
    }
}
