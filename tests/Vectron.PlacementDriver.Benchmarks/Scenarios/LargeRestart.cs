using System.Diagnostics;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Cluster.Tests;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Measures the memory and restart time of one node with 100,000 workers and 1,000,000 shards.</summary>
internal sealed class LargeRestart() : Scenario("large-restart", "memory and restart of a node with 100,000 workers and 1,000,000 shards")
{
    private const int ShardsPerWorker = 10;
    private const int MaxShardsPerCollection = 4_000;
    private const int MaxRestarts = 3;
    private const int ConcurrentCalls = 512;
    private const double MaxMegabytes = 1_500;
    private const double MaxSeconds = 6;

    // A small cluster never takes the snapshot that this scenario waits for, because its log replays quickly.
    private static readonly TimeSpan SnapshotWait = TimeSpan.FromMinutes(1);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        await using var cluster = await ProcessCluster.StartAsync(
            1, "-unhealthy-after", "1h", "-shards-per-collection", $"{ShardsPerCollection(run)}");
        var node = cluster.Nodes[0];
        await SetMaxWorkersAsync(run, node);
        await FillAsync(run, node.Client);
        var filled = ProcessUsage.ResidentMegabytes(node.ProcessId);
        await WaitForSnapshotAsync(run, node);
        List<double> seconds = [], peakMegabytes = [];
        for (var i = 1; i <= Math.Min(run.Rounds, MaxRestarts); i++)
        {
            await node.KillAsync();
            var watch = Stopwatch.StartNew();
            node.Start();
            await node.WaitUntilReadyAsync();
            seconds.Add(watch.Elapsed.TotalSeconds);
            peakMegabytes.Add(ProcessUsage.ResidentMegabytes(node.ProcessId, most: true));
            run.Say(FormattableString.Invariant($"restart {i}: {seconds[^1]:F1} s, {peakMegabytes[^1]:F0} MB"));
        }

        var size = FormattableString.Invariant($"node with {run.MaxWorkers:N0} workers and {run.MaxWorkers * ShardsPerWorker:N0} shards");
        run.Keep(new Figure($"{size}: restart", seconds, "s") { AtMost = MaxSeconds });
        run.Keep(new Figure("its peak memory during a restart", peakMegabytes, "MB") { AtMost = MaxMegabytes });
        run.Keep(new Figure("its memory after all shards were created", [filled], "MB") { AtMost = MaxMegabytes });
    }

    private static int ShardsPerCollection(ScenarioRun run) => Math.Min(run.MaxWorkers * ShardsPerWorker, MaxShardsPerCollection);

    // The command-line flag is limited to the number of workers that fit into one ListWorkers response, so raise the
    // limit through the cluster setting.
    private static async Task SetMaxWorkersAsync(ScenarioRun run, DriverProcess node) => await node.Operator.UpdateSettingsAsync(
        new UpdateSettingsRequest { Values = { ["max_workers"] = run.MaxWorkers }, By = "benchmark" },
        cancellationToken: run.Cancellation);

    // Keeps writing at a low rate, as a real cluster does, until a snapshot covers all shards.
    private static async Task WaitForSnapshotAsync(ScenarioRun run, DriverProcess node)
    {
        run.Say("waiting for a snapshot of everything");
        var filled = (await DescribeAsync()).LastIndex;
        for (var watch = Stopwatch.StartNew(); (await DescribeAsync()).SnapshotIndex < filled;)
        {
            if (watch.Elapsed > SnapshotWait)
            {
                run.Note("the node took no snapshot, so the restarts replayed its log");
                return;
            }

            await SetMaxWorkersAsync(run, node);
            await Task.Delay(TimeSpan.FromSeconds(1), run.Cancellation);
        }

        async Task<NodeStatus> DescribeAsync() =>
            (await node.Operator.GetClusterStatusAsync(new GetClusterStatusRequest(), cancellationToken: run.Cancellation)).Nodes[0];
    }

    private static async Task FillAsync(ScenarioRun run, PlacementService.PlacementServiceClient client)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = ConcurrentCalls, CancellationToken = run.Cancellation };
        run.Say($"registering {run.MaxWorkers} workers");
        await Parallel.ForAsync(1, run.MaxWorkers + 1, options, async (i, cancellationToken) =>
        {
            var registered = await client.RegisterWorkerAsync(
                new RegisterWorkerRequest { GrpcAddress = $"worker-{i}.example.com:9090", RaftAddress = $"worker-{i}.example.com:9191" },
                cancellationToken: cancellationToken);
            await client.HeartbeatAsync(new HeartbeatRequest { WorkerId = registered.WorkerId }, cancellationToken: cancellationToken);
        });
        var shards = run.MaxWorkers * ShardsPerWorker;
        for (var placed = 0; placed < shards; placed += ShardsPerCollection(run))
        {
            await client.CreateCollectionAsync(
                new CreateCollectionRequest { Name = $"collection-{placed}", Dimension = 128 }, cancellationToken: run.Cancellation);
            run.Say($"{placed} of {shards} shards placed");
        }
    }
}
