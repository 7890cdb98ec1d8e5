using System.Diagnostics;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Measures the memory and restart time of one node with 100,000 workers and 1,000,000 shards.</summary>
internal sealed class LargeRestartScenario() : Scenario("large-restart", "memory and restart of a node with 100,000 workers and 1,000,000 shards")
{
    private const int ShardsPerWorker = 10;
    private const int MaxShardsPerCollection = 4_000;
    private const int MaxRestarts = 3;
    private const int ConcurrentCalls = 512;
    private const double MaxMegabytes = 1_500;
    private const double MaxRestartSeconds = 6;

    // With few workers, the log replays so quickly that the node never takes a snapshot. The wait for a snapshot
    // therefore needs a timeout.
    private static readonly TimeSpan SnapshotTimeout = TimeSpan.FromMinutes(1);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        await using var cluster = await ProcessCluster.StartAsync(
            1, "-unhealthy-after", "1h", "-shards-per-collection", $"{GetShardsPerCollection(run)}");
        var node = cluster.Nodes[0];
        await SetMaxWorkersAsync(run, node);
        await PopulateAsync(run, node.Client);
        var populatedMegabytes = ProcessUsage.GetResidentMegabytes(node.ProcessId);
        await WaitForSnapshotAsync(run, node);
        List<double> restartSeconds = [], peakMegabytes = [];
        for (var i = 1; i <= Math.Min(run.Rounds, MaxRestarts); i++)
        {
            await node.KillAsync();
            var watch = Stopwatch.StartNew();
            node.Start();
            await node.WaitUntilReadyAsync();
            restartSeconds.Add(watch.Elapsed.TotalSeconds);
            peakMegabytes.Add(ProcessUsage.GetResidentMegabytes(node.ProcessId, peak: true));
            run.ReportProgress(FormattableString.Invariant($"restart {i}: {restartSeconds[^1]:F1} s, {peakMegabytes[^1]:F0} MB"));
        }

        var nodeDescription = FormattableString.Invariant($"node with {run.MaxWorkers:N0} workers and {run.MaxWorkers * ShardsPerWorker:N0} shards");
        run.Record(new Figure($"{nodeDescription}: restart", restartSeconds, "s") { AtMost = MaxRestartSeconds });
        run.Record(new Figure("peak memory during a restart", peakMegabytes, "MB") { AtMost = MaxMegabytes });
        run.Record(new Figure("memory after all shards were created", [populatedMegabytes], "MB") { AtMost = MaxMegabytes });
    }

    private static int GetShardsPerCollection(ScenarioRun run) => Math.Min(run.MaxWorkers * ShardsPerWorker, MaxShardsPerCollection);

    // Raises the worker limit through the cluster setting. The command-line flag allows only as many workers as fit
    // into one ListWorkers response.
    private static async Task SetMaxWorkersAsync(ScenarioRun run, DriverProcess node) => await node.ClusterClient.UpdateSettingsAsync(
        new UpdateSettingsRequest { Values = { ["max_workers"] = run.MaxWorkers }, By = "benchmark" },
        cancellationToken: run.Cancellation);

    // Keeps writing at a low rate, as a real cluster does, until a snapshot covers all shards.
    private static async Task WaitForSnapshotAsync(ScenarioRun run, DriverProcess node)
    {
        run.ReportProgress("waiting for a snapshot that covers all shards");
        var lastIndex = (await GetNodeStatusAsync()).LastIndex;
        for (var watch = Stopwatch.StartNew(); (await GetNodeStatusAsync()).SnapshotIndex < lastIndex;)
        {
            if (watch.Elapsed > SnapshotTimeout)
            {
                run.AddNote("the node took no snapshot, so the restarts replayed its log");
                return;
            }

            await SetMaxWorkersAsync(run, node);
            await Task.Delay(TimeSpan.FromSeconds(1), run.Cancellation);
        }

        async Task<NodeStatus> GetNodeStatusAsync() =>
            (await node.ClusterClient.GetClusterStatusAsync(new GetClusterStatusRequest(), cancellationToken: run.Cancellation)).Nodes[0];
    }

    private static async Task PopulateAsync(ScenarioRun run, PlacementService.PlacementServiceClient client)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = ConcurrentCalls, CancellationToken = run.Cancellation };
        run.ReportProgress($"registering {run.MaxWorkers} workers");
        await Parallel.ForAsync(1, run.MaxWorkers + 1, options, async (i, cancellationToken) =>
        {
            var registered = await client.RegisterWorkerAsync(
                new RegisterWorkerRequest { GrpcAddress = $"worker-{i}.example.com:9090", RaftAddress = $"worker-{i}.example.com:9191" },
                cancellationToken: cancellationToken);
            await client.HeartbeatAsync(new HeartbeatRequest { WorkerId = registered.WorkerId }, cancellationToken: cancellationToken);
        });
        var shards = run.MaxWorkers * ShardsPerWorker;
        for (var placed = 0; placed < shards; placed += GetShardsPerCollection(run))
        {
            await client.CreateCollectionAsync(
                new CreateCollectionRequest { Name = $"collection-{placed}", Dimension = 128 }, cancellationToken: run.Cancellation);
            run.ReportProgress($"{placed} of {shards} shards placed");
        }
    }
}
