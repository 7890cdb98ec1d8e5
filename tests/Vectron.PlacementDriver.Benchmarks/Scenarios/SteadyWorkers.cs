using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Cluster.Tests;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Measures the cost of many workers whose heartbeats change nothing.</summary>
internal sealed class SteadyWorkers() : Scenario("steady-workers", "30,000 workers that send a steady heartbeat every 5 s")
{
    private const int MaxWorkers = 30_000;
    private const int Collections = 4;
    private const int ConcurrentCalls = 128;
    private const double Kilobyte = 1_000;

    // Without a limit, a generator that has fallen behind spends all its time on calls that expire before they are sent.
    private const int MaxHeartbeatsInFlight = 1_500;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);

    // Long enough for the JIT compiler to finish, and for the workers' periodic heartbeat writes to spread out evenly.
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(40);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        var count = Math.Min(run.MaxWorkers, MaxWorkers);
        await using var cluster = await ProcessCluster.StartAsync(3, "-shards-per-collection", Text(Math.Max(1, count / 3 / Collections)));

        // Turn off moves, because these fake workers never start a replica that is assigned to them later.
        foreach (var kind in (string[])["rebalance", "leader-balance"])
        {
            await cluster.Nodes[0].Operations.PauseSchedulingAsync(
                new PauseSchedulingRequest { Kind = kind, Reason = "benchmark" }, cancellationToken: run.Cancellation);
        }

        var heartbeats = await EnrollAsync(run, cluster, count);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(run.Cancellation);
        var (answered, failed) = (0, 0);
        var sending = SendHeartbeatsAsync(cluster, heartbeats, ok => Interlocked.Increment(ref ok ? ref answered : ref failed), stop.Token);
        run.Say("waiting for a steady state");
        await Task.Delay(SettleTime, run.Cancellation);
        var leader = await cluster.LeaderAsync();
        var (processor, written, rate) = (run.Series(), run.Series(), run.Series());
        for (var i = 0; i < run.Rounds; i++)
        {
            var (watch, answeredBefore, before) = (Stopwatch.StartNew(), answered, cluster.Nodes.Select(Usage).ToArray());
            await Task.Delay(Interval * 2, run.Cancellation);
            var seconds = watch.Elapsed.TotalSeconds;
            var after = cluster.Nodes.Select(Usage).ToArray();
            rate.Add((answered - answeredBefore) / seconds);
            processor.Add((ProcessorOf(after, leader) - ProcessorOf(before, leader)) / seconds);
            written.Add(after.Zip(before, (now, then) => now.Written - then.Written).Max() / seconds / Kilobyte);
            run.Say(FormattableString.Invariant($"{rate[^1]:F0} heartbeats/s, {processor[^1]:F2} of a core on the leader, {written[^1]:F0} KB/s"));
        }

        await stop.CancelAsync();
        await sending;
        run.Keep(new Figure("processor time of the leader", processor, "cores") { AtMost = 0.3 });
        run.Keep(new Figure("disk writes of the busiest node", written, "KB/s") { AtMost = 100 });
        run.Keep(new Figure("heartbeats a second", rate));
        run.Keep(new Figure("unanswered heartbeats", [failed]) { AtMost = 0 });
    }

    private static (DriverProcess Node, double Processor, double Written) Usage(DriverProcess node) =>
        (node, ProcessUsage.ProcessorSeconds(node.ProcessId), ProcessUsage.WrittenBytes(node.ProcessId));

    private static double ProcessorOf((DriverProcess Node, double Processor, double Written)[] usage, DriverProcess node) =>
        usage.Single(each => each.Node == node).Processor;

    // Each worker holds about one replica, and reports its running shards and their leaders.
    private static async Task<HeartbeatRequest[]> EnrollAsync(ScenarioRun run, ProcessCluster cluster, int count)
    {
        run.Say($"enrolling {count} workers");
        var options = new ParallelOptions { MaxDegreeOfParallelism = ConcurrentCalls, CancellationToken = run.Cancellation };
        var heartbeats = new ConcurrentDictionary<ulong, HeartbeatRequest>();
        await Parallel.ForAsync(1, count + 1, options, async (number, cancellationToken) =>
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
        for (var i = 0; i < Collections; i++)
        {
            var name = $"docs-{Text(i)}";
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
    private static async Task SendHeartbeatsAsync(ProcessCluster cluster, HeartbeatRequest[] heartbeats, Action<bool> report, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(Tick);
        var watch = Stopwatch.StartNew();
        var sent = 0L;
        var inFlight = new Queue<Task>();
        try
        {
            while (await timer.WaitForNextTickAsync(stop))
            {
                for (var due = Due(); sent < due; sent++)
                {
                    if (inFlight.Count == MaxHeartbeatsInFlight)
                    {
                        await inFlight.Dequeue().WaitAsync(stop);
                    }

                    if (Due() - sent > heartbeats.Length)
                    {
                        report(false); // The worker's next heartbeat is due already.
                        continue;
                    }

                    var worker = (int)(sent % heartbeats.Length);
                    inFlight.Enqueue(SendHeartbeatAsync(cluster.Nodes[worker % cluster.Nodes.Count], heartbeats[worker], report));
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The measurement is over.
        }

        long Due() => (long)(watch.Elapsed / Interval * heartbeats.Length);
    }

    private static async Task SendHeartbeatAsync(DriverProcess node, HeartbeatRequest heartbeat, Action<bool> report)
    {
        try
        {
            report((await node.Client.HeartbeatAsync(heartbeat, deadline: DateTime.UtcNow + Interval)).Ok);
        }
        catch (Grpc.Core.RpcException)
        {
            report(false);
        }
    }

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}
