using System.Diagnostics;
using Vectron.PlacementDriver.Benchmarks.Load;
using Vectron.PlacementDriver.Benchmarks.References;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>
/// Kills three worker processes in turn, while a gateway runs ten fan-out searches a second. Each worker sends its
/// heartbeats to another node.
/// </summary>
internal sealed class WorkerCrashScenario() : Scenario("worker-crash", "how long searches fail when one of three workers is killed")
{
    private const string Collection = "docs";
    private const int ShardCount = 16;

    private static readonly TimeSpan CacheLifetime = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SearchInterval = TimeSpan.FromMilliseconds(100);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        await using var cluster = await ProcessCluster.StartAsync(3);
        var ports = cluster.Nodes.Select(_ => FreePorts.Take()).ToArray();
        var workers = ports.Select((_, index) => StartWorker(index)).ToList();
        try
        {
            await CreateCollectionAsync(cluster);
            using var gateway = new FanOutGateway(cluster.Nodes[0].Client, Collection, CacheLifetime);
            var failureSeconds = new List<double>();
            var random = new Random(1);
            for (var kill = 0; kill < run.Rounds * ports.Length; kill++)
            {
                // Kill at a random point of the cache's lifetime, once every connection has carried two heartbeats.
                await SearchUntilAsync(gateway, _ => ports.All(port => gateway.CountRoutesTo($"127.0.0.1:{port}") == ShardCount), run);
                var pause = SearchWorker.HeartbeatInterval + (CacheLifetime * random.NextDouble());
                await SearchUntilAsync(gateway, elapsed => elapsed >= pause, run);

                var index = kill % ports.Length;
                await workers[index].KillAsync();
                failureSeconds.Add((await SearchUntilAsync(gateway, _ => gateway.CountRoutesTo($"127.0.0.1:{ports[index]}") == 0, run)).TotalSeconds);
                await workers[index].DisposeAsync();
                workers[index] = StartWorker(index);
                run.ReportProgress(FormattableString.Invariant($"kill {kill + 1} of {run.Rounds * ports.Length}: {failureSeconds[^1]:F2} s"));
            }

            run.Record(new Figure("searches fail after a worker is killed, with a cache of 1 s", failureSeconds, "s") { AtMost = 2 });
            run.Record(new Figure($"longest time in {failureSeconds.Count} kills", failureSeconds, "s") { Percentile = 1 });
        }
        finally
        {
            await Task.WhenAll(workers.Select(worker => worker.DisposeAsync().AsTask()));
        }

        ChildProcess StartWorker(int index) => ChildProcess.StartSelf("search-worker", $"{ports[index]}", cluster.Nodes[index].Addresses.Grpc);
    }

    private static async Task CreateCollectionAsync(ProcessCluster cluster)
    {
        var node = cluster.Nodes[0];
        await Eventually.ResultAsync(
            () => node.Client.ListWorkersAsync(new ListWorkersRequest()).ResponseAsync, list => list.Workers.Count(worker => worker.Healthy) == cluster.Nodes.Count);

        // This lets a restarted worker return to the routes at once. It does not affect how soon a worker leaves them.
        await Eventually.ResultAsync(
            () => node.ClusterClient.UpdateSettingsAsync(new UpdateSettingsRequest { Values = { ["trust_replicas"] = 1 } }).ResponseAsync, _ => true);
        await node.Client.CreateCollectionAsync(new CreateCollectionRequest { Name = Collection, Dimension = 4 });
    }

    // Returns the time until a search has succeeded and the condition holds.
    private static async Task<TimeSpan> SearchUntilAsync(FanOutGateway gateway, Func<TimeSpan, bool> isDone, ScenarioRun run)
    {
        var stopwatch = Stopwatch.StartNew();
        using var timer = new PeriodicTimer(SearchInterval);
        while (!await gateway.TrySearchAsync(run.Cancellation) || !isDone(stopwatch.Elapsed))
        {
            if (stopwatch.Elapsed > Eventually.Limit)
            {
                throw new TimeoutException($"the routes did not change as expected within {Eventually.Limit.TotalSeconds} s");
            }

            await timer.WaitForNextTickAsync(run.Cancellation);
        }

        return stopwatch.Elapsed;
    }
}
