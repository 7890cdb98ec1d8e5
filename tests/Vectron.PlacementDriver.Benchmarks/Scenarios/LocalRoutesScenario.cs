using System.Diagnostics;
using System.Globalization;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Client.Routes;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>
/// Measures lookups in the client library's routing table, on one thread, while shard leaders change ten times a second.
/// The result of each lookup is compared with the shard that the driver returned for that vector. The leaders in each
/// table are compared with another node's watch stream at the same revision.
/// </summary>
internal sealed class LocalRoutesScenario() : Scenario("local-routes", "lookups in the client library's routing table")
{
    private const string Collection = "routes";
    private const int VectorCount = 2_000;
    private static readonly TimeSpan LeaderChangeInterval = TimeSpan.FromMilliseconds(100);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        await using var cluster = await ProcessCluster.StartAsync(3, "-unhealthy-after", "1h");
        var workers = await RegisterWorkersAsync(cluster);
        await cluster.Nodes[0].Client.CreateCollectionAsync(new CreateCollectionRequest { Name = Collection, Dimension = 4 });
        var leader = await cluster.GetLeaderAsync();
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [leader.Addresses.Grpc] });
        await using var leaderRecorder = new LeaderRecorder(cluster.Nodes.First(node => node != leader).Addresses.Grpc, Collection);
        await using var routes = new RouteCache(client);
        await routes.WaitUntilReadyAsync(run.Cancellation);
        run.ReportProgress("asking the driver for the shard of each vector");
        var (vectorIds, shardIds) = await LookUpShardsAsync(leader.Client);

        var (lookups, tables, wrongCount) = (run.CreateSeries(), run.CreateSeries(), run.CreateSeries());
        await run.RunRoundsAsync(async () =>
        {
            using var stop = new CancellationTokenSource();
            var leaderChangeTask = ChangeLeadersAsync(leader.Client, workers, [.. shardIds.Distinct()], stop.Token);
            var (count, seconds, wrongShards, seenTables) = await Task.Run(() => RunLookups(routes, vectorIds, shardIds, run.Duration));
            await stop.CancelAsync();
            await leaderChangeTask;
            lookups.Add(count / seconds);
            tables.Add(seenTables.Count);
            wrongCount.Add(wrongShards + await leaderRecorder.CountWrongRoutesAsync(seenTables, workers));
            return FormattableString.Invariant($"{lookups[^1]:F0} lookups/s, {tables[^1]} routing tables, {wrongCount[^1]} wrong");
        });
        run.Record(new Figure("local lookups a second on one thread", lookups) { AtLeast = 1_000_000 });
        run.Record(new Figure("wrong routes", wrongCount) { AtMost = 0, Percentile = 1 });
        run.Record(new Figure("routing tables seen", tables));
    }

    private static (long Count, double Seconds, long Wrong, List<RoutingTable> Tables) RunLookups(
        RouteCache routes, string[] vectorIds, ulong[] shardIds, TimeSpan duration)
    {
        var (count, wrongCount) = (0L, 0L);
        List<RoutingTable> tables = [];
        var watch = Stopwatch.StartNew();
        while (watch.Elapsed < duration)
        {
            for (var i = 0; i < vectorIds.Length; i++)
            {
                var table = routes.Table;
                if (tables.Count == 0 || !ReferenceEquals(tables[^1], table))
                {
                    tables.Add(table);
                }

                wrongCount += table.TryFind(Collection, vectorIds[i], out var shard) && shard.Id == shardIds[i] ? 0 : 1;
            }

            count += vectorIds.Length;
        }

        return (count, watch.Elapsed.TotalSeconds, wrongCount, tables);
    }

    private static async Task<Dictionary<ulong, string>> RegisterWorkersAsync(ProcessCluster cluster)
    {
        var workers = new Dictionary<ulong, string>();
        for (var number = 1; number <= 3; number++)
        {
            var address = string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{6200 + number}");
            var response = await cluster.Nodes[0].Client.RegisterWorkerAsync(new RegisterWorkerRequest
            {
                GrpcAddress = address,
                RaftAddress = string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{7200 + number}"),
            });
            await cluster.Nodes[0].Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = response.WorkerId });
            workers.Add(ulong.Parse(response.WorkerId, CultureInfo.InvariantCulture), address);
        }

        return workers;
    }

    private static async Task<(string[] VectorIds, ulong[] ShardIds)> LookUpShardsAsync(PlacementService.PlacementServiceClient driver)
    {
        string[] vectorIds = [.. Enumerable.Range(0, VectorCount).Select(number => $"vector-{number}")];
        var shardIds = new ulong[vectorIds.Length];
        for (var i = 0; i < vectorIds.Length; i++)
        {
            shardIds[i] = (await driver.GetWorkerAsync(new GetWorkerRequest { Collection = Collection, VectorId = vectorIds[i] })).ShardId;
        }

        return (vectorIds, shardIds);
    }

    // All workers hold all shards, so any worker can be reported as the leader.
    private static async Task ChangeLeadersAsync(
        PlacementService.PlacementServiceClient driver, Dictionary<ulong, string> workers, ulong[] shards, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(LeaderChangeInterval);
        ulong[] ids = [.. workers.Keys];
        try
        {
            for (var i = 0; await timer.WaitForNextTickAsync(stop); i++)
            {
                var leader = ids[(i + (i / shards.Length)) % ids.Length];
                var heartbeat = new HeartbeatRequest
                {
                    WorkerId = leader.ToString(CultureInfo.InvariantCulture),
                    RunningShards = { shards },
                    ShardLeaderInfo = { new ShardLeaderInfo { ShardId = shards[i % shards.Length], LeaderId = leader } },
                };
                await driver.HeartbeatAsync(heartbeat, cancellationToken: CancellationToken.None);
            }
        }
        catch (OperationCanceledException)
        {
            // The round is over.
        }
    }
}
