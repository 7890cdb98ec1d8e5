using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Measures the cost of many workers whose heartbeats change nothing.</summary>
internal sealed class SteadyWorkersScenario() : Scenario("steady-workers", "30,000 workers that send a steady heartbeat every 5 s")
{
    private const int MaxWorkers = 30_000;
    private const int CollectionCount = 4;
    private const int ConcurrentCalls = 128;
    private const double BytesPerKilobyte = 1_000;

    // Without a limit, a load generator that has fallen behind spends all its time on calls that expire before they
    // are sent.
    private const int MaxHeartbeatsInFlight = 1_500;

    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SendInterval = TimeSpan.FromMilliseconds(10);

    // The leader periodically writes each worker's heartbeat to the log. This delay lets those writes spread out evenly
    // over time, and lets the JIT compiler finish.
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(40);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        var workerCount = Math.Min(run.MaxWorkers, MaxWorkers);
        await using var cluster = await ProcessCluster.StartAsync(3, "-shards-per-collection", FormatNumber(Math.Max(1, workerCount / 3 / CollectionCount)));

        // Turn off moves. These fake workers run only their initial replicas and would never start a new one.
        foreach (var kind in (string[])["rebalance", "leader-balance"])
        {
            await cluster.Nodes[0].OperationsClient.PauseSchedulingAsync(
                new PauseSchedulingRequest { Kind = kind, Reason = "benchmark" }, cancellationToken: run.Cancellation);
        }

        var heartbeats = await EnrollWorkersAsync(run, cluster, workerCount);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(run.Cancellation);
        var (answeredCount, failedCount) = (0, 0);
        var sending = SendHeartbeatsAsync(cluster, heartbeats, succeeded => Interlocked.Increment(ref succeeded ? ref answeredCount : ref failedCount), stop.Token);
        run.ReportProgress("waiting for a steady state");
        await Task.Delay(SettleTime, run.Cancellation);
        var leader = await cluster.GetLeaderAsync();
        var (leaderCores, writtenKilobytesPerSecond, heartbeatRates) = (run.CreateSeries(), run.CreateSeries(), run.CreateSeries());
        for (var i = 0; i < run.Rounds; i++)
        {
            var (stopwatch, answeredBefore, before) = (Stopwatch.StartNew(), answeredCount, cluster.Nodes.Select(ReadUsage).ToArray());
            await Task.Delay(HeartbeatInterval * 2, run.Cancellation);
            var seconds = stopwatch.Elapsed.TotalSeconds;
            var after = cluster.Nodes.Select(ReadUsage).ToArray();
            heartbeatRates.Add((answeredCount - answeredBefore) / seconds);
            leaderCores.Add((GetProcessorSeconds(after, leader) - GetProcessorSeconds(before, leader)) / seconds);
            writtenKilobytesPerSecond.Add(after.Zip(before, (current, previous) => current.WrittenBytes - previous.WrittenBytes).Max() / seconds / BytesPerKilobyte);
            run.ReportProgress(FormattableString.Invariant($"{heartbeatRates[^1]:F0} heartbeats/s, {leaderCores[^1]:F2} of a core on the leader, {writtenKilobytesPerSecond[^1]:F0} KB/s"));
        }

        await stop.CancelAsync();
        await sending;
        run.Record(new Figure("processor time of the leader", leaderCores, "cores") { AtMost = 0.3 });
        run.Record(new Figure("disk writes of the busiest node", writtenKilobytesPerSecond, "KB/s") { AtMost = 100 });
        run.Record(new Figure("heartbeats a second", heartbeatRates));
        run.Record(new Figure("unanswered heartbeats", [failedCount]) { AtMost = 0 });
    }

    private static (DriverProcess Node, double ProcessorSeconds, double WrittenBytes) ReadUsage(DriverProcess node) =>
        (node, ProcessUsage.GetProcessorSeconds(node.ProcessId), ProcessUsage.GetWrittenBytes(node.ProcessId));

    private static double GetProcessorSeconds((DriverProcess Node, double ProcessorSeconds, double WrittenBytes)[] usage, DriverProcess node) =>
        usage.Single(entry => entry.Node == node).ProcessorSeconds;

    // Each worker holds about one replica, and reports its running shards and their leaders.
    private static async Task<HeartbeatRequest[]> EnrollWorkersAsync(ScenarioRun run, ProcessCluster cluster, int workerCount)
    {
        run.ReportProgress($"enrolling {workerCount} workers");
        var options = new ParallelOptions { MaxDegreeOfParallelism = ConcurrentCalls, CancellationToken = run.Cancellation };
        var heartbeats = new ConcurrentDictionary<ulong, HeartbeatRequest>();
        await Parallel.ForAsync(1, workerCount + 1, options, async (number, cancellationToken) =>
        {
            var driver = cluster.Nodes[number % cluster.Nodes.Count].Client;
            var registered = await driver.RegisterWorkerAsync(
                new RegisterWorkerRequest { GrpcAddress = $"worker-{number}.example.com:9090", RaftAddress = $"worker-{number}.example.com:9191" },
                cancellationToken: cancellationToken);
            var heartbeat = new HeartbeatRequest { WorkerId = registered.WorkerId };
            await driver.HeartbeatAsync(heartbeat, cancellationToken: cancellationToken);
            heartbeats[ulong.Parse(heartbeat.WorkerId, CultureInfo.InvariantCulture)] = heartbeat;
        });
        var client = cluster.Nodes[0].Client;
        for (var i = 0; i < CollectionCount; i++)
        {
            var name = $"docs-{FormatNumber(i)}";
            await client.CreateCollectionAsync(new CreateCollectionRequest { Name = name, Dimension = 4 }, cancellationToken: run.Cancellation);
            var status = await client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = name }, cancellationToken: run.Cancellation);
            foreach (var (shard, replica) in status.Shards.SelectMany(shard => shard.Replicas.Select(replica => (shard, replica))))
            {
                heartbeats[replica].RunningShards.Add(shard.ShardId);
                heartbeats[replica].ShardLeaderInfo.Add(new ShardLeaderInfo { ShardId = shard.ShardId, LeaderId = shard.Replicas[0] });
            }
        }

        return [.. heartbeats.Values];
    }

    // Sends heartbeats at a constant rate. Workers are spread over the nodes, as in a real cluster.
    private static async Task SendHeartbeatsAsync(ProcessCluster cluster, HeartbeatRequest[] heartbeats, Action<bool> reportOutcome, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(SendInterval);
        var stopwatch = Stopwatch.StartNew();
        var sentCount = 0L;
        var inFlight = new Queue<Task>();
        try
        {
            while (await timer.WaitForNextTickAsync(stop))
            {
                for (var dueCount = GetDueCount(); sentCount < dueCount; sentCount++)
                {
                    if (inFlight.Count == MaxHeartbeatsInFlight)
                    {
                        await inFlight.Dequeue().WaitAsync(stop);
                    }

                    if (GetDueCount() - sentCount > heartbeats.Length)
                    {
                        reportOutcome(false); // This heartbeat is so late that the worker's next one is already due.
                        continue;
                    }

                    var workerIndex = (int)(sentCount % heartbeats.Length);
                    inFlight.Enqueue(SendHeartbeatAsync(cluster.Nodes[workerIndex % cluster.Nodes.Count], heartbeats[workerIndex], reportOutcome));
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The measurement is over.
        }

        long GetDueCount() => (long)(stopwatch.Elapsed / HeartbeatInterval * heartbeats.Length);
    }

    private static async Task SendHeartbeatAsync(DriverProcess node, HeartbeatRequest heartbeat, Action<bool> reportOutcome)
    {
        try
        {
            reportOutcome((await node.Client.HeartbeatAsync(heartbeat, deadline: DateTime.UtcNow + HeartbeatInterval)).Ok);
        }
        catch (Grpc.Core.RpcException)
        {
            reportOutcome(false);
        }
    }

    private static string FormatNumber(int number) => number.ToString(CultureInfo.InvariantCulture);
}
