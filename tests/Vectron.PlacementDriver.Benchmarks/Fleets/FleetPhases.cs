using System.Diagnostics;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Benchmarks.Scenarios;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing.Processes;
using Durations = System.Collections.Generic.IReadOnlyCollection<double>;

namespace Vectron.PlacementDriver.Benchmarks.Fleets;

/// <summary>Takes a fleet through the phases of <see cref="FleetScenario"/>, and records the figures.</summary>
internal sealed class FleetPhases(ScenarioRun run, ProcessCluster cluster, Fleet fleet, FleetGateway gateway)
{
    private const int ShardsPerCollection = 16;
    private const int ReplicasPerShard = 3;

    private static readonly TimeSpan CreationTimeout = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan SteadyTime = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RestartTime = TimeSpan.FromSeconds(40);
    private static readonly TimeSpan SilenceTime = TimeSpan.FromSeconds(25);
    private static readonly TimeSpan ReturnTime = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ProxyTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan FrozenTime = TimeSpan.FromSeconds(40);

    /// <summary>Starts the workers, creates the collections, and waits until every shard has a leader.</summary>
    public async Task CreateAsync(int collectionCount)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(run.Cancellation);
        limit.CancelAfter(CreationTimeout);
        try
        {
            BeginPhase("enrolling the workers");
            await RestartAsync(fleet.Workers);
            await WaitUntilAsync(() => fleet.Workers.All(worker => worker.IsEnrolled));

            BeginPhase("creating the collections");
            await gateway.CreateCollectionsAsync(limit.Token);
            await WaitUntilAsync(() => fleet.Shards.CountWithLeader() >= collectionCount * ShardsPerCollection);
        }
        catch (OperationCanceledException) when (!run.Cancellation.IsCancellationRequested)
        {
            throw new TimeoutException($"the fleet was not ready after {CreationTimeout.TotalMinutes} minutes");
        }

        async Task WaitUntilAsync(Func<bool> condition)
        {
            while (!condition())
            {
                ThrowIfNoHeartbeatSucceeds();
                await WaitAsync(TimeSpan.FromSeconds(1), limit.Token);
            }
        }
    }

    /// <summary>Runs the phases that follow the creation.</summary>
    public async Task MeasureAsync()
    {
        BeginPhase("settling under writes");
        fleet.Shards.StartWrites();
        gateway.Start();
        await WaitAsync(SettleTime, run.Cancellation);

        var steady = BeginPhase("measuring the steady state");
        await MeasureSteadyStateAsync();

        var restart = BeginPhase("restarting all workers");
        await RestartAsync(fleet.Workers);
        await WaitAsync(RestartTime, run.Cancellation);

        BeginPhase("silencing a zone");
        var zone = fleet.Workers.Where(worker => worker.Zone == fleet.Workers[0].Zone).ToArray();
        var goneAfter = await MeasureSilenceAsync(zone);

        BeginPhase("bringing the zone back");
        await RestartAsync(zone);
        await WaitAsync(ReturnTime, run.Cancellation);

        var elections = CountWonElections() - 1;
        var frozen = cluster.Nodes.Count > 1 ? await MeasureFrozenNodeAsync() : null;

        // The durations are complete only when no call is in flight.
        await Task.WhenAll(gateway.StopAsync(), SilenceAsync(fleet.Workers));
        RecordLatency("steady: routes, median", steady.Routes, 0.5, ForSingleNode(10));
        RecordLatency("steady: routes, 99th percentile", steady.Routes, 0.99);
        RecordLatency("steady: heartbeats, 99th percentile", steady.Heartbeats, 0.99);
        RecordLatency("restart: slowest route", restart.Routes, 1, ForSeveralNodes(1_500));
        RecordLatency("restart: slowest heartbeat", restart.Heartbeats, 1, ForSeveralNodes(5_000));
        Record("dead workers leave the routes after", goneAfter.TotalSeconds, "s", ForSingleNode(15));
        if (frozen is not null)
        {
            RecordLatency("frozen node: routes, median", frozen, 0.5, atMost: 10);
            RecordLatency("frozen node: slowest route", frozen, 1, atMost: 6_000);
            Record("frozen node: elections", CountWonElections() - 1 - elections, atMost: 1);
        }

        RecordTotals(elections);
    }

    private void ThrowIfNoHeartbeatSucceeds()
    {
        if (fleet.Heartbeats.FailedCount >= fleet.Workers.Count && !fleet.Workers.Any(worker => worker.IsEnrolled))
        {
            throw new InvalidOperationException(string.Join("; ", fleet.Heartbeats.DescribeFailures()));
        }
    }

    private static Task RestartAsync(IEnumerable<FleetWorker> workers) =>
        Task.WhenAll(workers.Select(worker => worker.RestartAsync()));

    private static Task SilenceAsync(IEnumerable<FleetWorker> workers) =>
        Task.WhenAll(workers.Select(worker => worker.SilenceAsync()));

    private (Durations Routes, Durations Heartbeats) BeginPhase(string description)
    {
        var exitCount = fleet.ExitCount;
        run.ReportProgress(exitCount == 0 ? description : $"{description} (exits of workers so far: {exitCount})");
        return (gateway.Routes.BeginPhase(), fleet.Heartbeats.BeginPhase());
    }

    private async Task WaitAsync(TimeSpan time, CancellationToken cancellationToken)
    {
        await Task.Delay(time, cancellationToken);
        if (cluster.Nodes.FirstOrDefault(node => !node.IsRunning) is { } ended)
        {
            var lastLines = string.Join('\n', ended.OutputLines.TakeLast(20).Select(line => line.Text));
            throw new InvalidOperationException($"node {ended.NodeId} has exited; it printed last:\n{lastLines}");
        }
    }

    private async Task MeasureSteadyStateAsync()
    {
        var leader = await cluster.GetLeaderAsync();
        List<(string Name, int Id)> processes = [("the leader", leader.ProcessId)];
        if (cluster.Nodes.LastOrDefault(node => node != leader) is { } follower)
        {
            processes.Add(("a follower", follower.ProcessId));
        }

        processes.Add(("the generator", Environment.ProcessId));
        var secondsBefore = processes.ConvertAll(process => ProcessUsage.GetProcessorSeconds(process.Id));
        var winsBefore = CountWonElections();
        var incompleteCount = 0;
        var stopwatch = Stopwatch.StartNew();
        gateway.Answered += CountIfIncomplete;
        await WaitAsync(SteadyTime, run.Cancellation);
        gateway.Answered -= CountIfIncomplete;
        foreach (var (process, before) in processes.Zip(secondsBefore))
        {
            var cores = (ProcessUsage.GetProcessorSeconds(process.Id) - before) / stopwatch.Elapsed.TotalSeconds;
            Record($"steady: processor time of {process.Name}", cores, "cores");
        }

        Record("steady: routes that lack a replica", incompleteCount);
        if (CountWonElections() != winsBefore)
        {
            run.AddNote("there was an election in the steady phase");
        }
        else if (leader != cluster.Nodes[0])
        {
            run.AddNote("the calls of the steady phase went through a follower");
        }

        void CountIfIncomplete(GetCollectionStatusResponse routes)
        {
            if (routes.Shards.Any(shard => shard.ReplicaGrpcAddresses.Count < ReplicasPerShard))
            {
                Interlocked.Increment(ref incompleteCount);
            }
        }
    }

    private async Task<TimeSpan> MeasureSilenceAsync(FleetWorker[] zone)
    {
        var timer = new DeadWorkerTimer(zone);
        gateway.Answered += timer.Observe;
        await SilenceAsync(zone);
        await WaitAsync(SilenceTime, run.Cancellation);
        gateway.Answered -= timer.Observe;
        if (timer.GoneAfter is { } goneAfter)
        {
            return goneAfter;
        }

        run.AddNote("the dead workers had not left the routes when they returned, so that time is a lower bound");
        return SilenceTime;
    }

    // All clients use the first node. It stops answering, and their proxies close the connections to it 5 s later.
    private async Task<Durations> MeasureFrozenNodeAsync()
    {
        var phase = BeginPhase("freezing the clients' node");
        cluster.Nodes[0].SendSignal(Signals.Stop);
        await WaitAsync(ProxyTimeout, run.Cancellation);
        fleet.NodeAddress = cluster.Nodes[1].Addresses.Grpc;
        gateway.Reconnect(fleet.NodeAddress);
        foreach (var worker in fleet.Workers)
        {
            worker.Disconnect();
        }

        await WaitAsync(FrozenTime, run.Cancellation);
        return phase.Routes;
    }

    private void RecordTotals(int elections)
    {
        var peak = cluster.Nodes.Max(node => ProcessUsage.GetResidentMegabytes(node.ProcessId, peak: true));
        Record("peak memory of a node", peak, "MB", ForSeveralNodes(500));
        Record("elections after the first, before the freeze", elections, atMost: ForSeveralNodes(0));
        Record("workers that exited at their start", fleet.ExitCount, atMost: ForSeveralNodes(0));

        CallLog[] logs = [fleet.Probes, fleet.Registrations, fleet.Heartbeats, gateway.Creations, gateway.Routes];
        Record("failed calls", logs.Sum(log => log.FailedCount));
        foreach (var failure in logs.SelectMany(log => log.DescribeFailures()))
        {
            run.AddNote(failure);
        }
    }

    private int CountWonElections()
    {
        var count = cluster.Nodes.SelectMany(node => node.OutputLines)
            .Count(line => line.Text.Contains(" leads in term ", StringComparison.Ordinal));
        return count > 0 ? count : throw new InvalidOperationException("no node has logged that it leads");
    }

    // A single node has goals of its own, because it is measured with three times as many shards.
    private double? ForSingleNode(double goal) => cluster.Nodes.Count == 1 ? goal : null;

    private double? ForSeveralNodes(double goal) => cluster.Nodes.Count > 1 ? goal : null;

    private void RecordLatency(string name, Durations durations, double quantile, double? atMost = null)
    {
        if (durations.Count == 0)
        {
            run.AddNote($"'{name}' is missing, because no such call was sent in that phase");
            return;
        }

        Record(name, Figure.GetQuantile([.. durations], quantile), "ms", atMost);
    }

    private void Record(string name, double value, string unit = "", double? atMost = null) =>
        run.Record(new Figure(name, [value], unit) { AtMost = atMost });
}
