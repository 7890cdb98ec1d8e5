using System.Diagnostics;
using System.Globalization;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Client.Routes;
using Vectron.PlacementDriver.Cluster.Tests;
using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>
/// Measures lookups in the client library's routing table, on one thread, while shard leaders change ten times a second.
/// Each shard is checked against the driver's answer, and each table against another node's watch stream at the same revision.
/// </summary>
internal sealed class LocalRoutes() : Scenario("local-routes", "lookups in the client library's routing table")
{
    private const string Collection = "routes";
    private const int Vectors = 2_000;
    private static readonly TimeSpan ChangeInterval = TimeSpan.FromMilliseconds(100);

    /// <inheritdoc/>
    public override async Task RunAsync(ScenarioRun run)
    {
        await using var cluster = await ProcessCluster.StartAsync(3, "-unhealthy-after", "1h");
        var workers = await EnrollAsync(cluster);
        await cluster.Nodes[0].Client.CreateCollectionAsync(new CreateCollectionRequest { Name = Collection, Dimension = 4 });
        var leader = await cluster.LeaderAsync();
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [leader.Addresses.Grpc] });
        await using var witness = new LeaderWitness(cluster.Nodes.First(node => node != leader).Addresses.Grpc, Collection);
        await using var routes = new RouteCache(client);
        await routes.WaitUntilReadyAsync(run.Cancellation);
        run.Say("asking the driver where each vector lives");
        var (vectors, owners) = await GetOwnersAsync(leader.Client);

        var (lookups, tables, wrong) = (run.Series(), run.Series(), run.Series());
        await run.RoundsAsync(async () =>
        {
            using var stop = new CancellationTokenSource();
            var changing = ChangeLeadersAsync(leader.Client, workers, [.. owners.Distinct()], stop.Token);
            var (count, seconds, wrongShards, seenTables) = await Task.Run(() => RunLookups(routes, vectors, owners, run.Duration));
            await stop.CancelAsync();
            await changing;
            lookups.Add(count / seconds);
            tables.Add(seenTables.Count);
            wrong.Add(wrongShards + await witness.CountWrongAsync(seenTables, workers));
            return FormattableString.Invariant($"{lookups[^1]:F0} lookups/s by {tables[^1]} tables, {wrong[^1]} wrong");
        });
        run.Keep(new Figure("local lookups a second on one thread", lookups) { AtLeast = 1_000_000 });
        run.Keep(new Figure("wrong answers", wrong) { AtMost = 0, Percentile = 1 });
        run.Keep(new Figure("routing tables seen", tables));
    }

    private static (long Count, double Seconds, long Wrong, List<RoutingTable> Tables) RunLookups(
        RouteCache routes, string[] vectors, ulong[] owners, TimeSpan duration)
    {
        var (count, wrong) = (0L, 0L);
        List<RoutingTable> tables = [];
        var watch = Stopwatch.StartNew();
        while (watch.Elapsed < duration)
        {
            for (var i = 0; i < vectors.Length; i++)
            {
                var table = routes.Table;
                if (tables.Count == 0 || !ReferenceEquals(tables[^1], table))
                {
                    tables.Add(table);
                }

                wrong += table.TryFind(Collection, vectors[i], out var shard) && shard.Id == owners[i] ? 0 : 1;
            }

            count += vectors.Length;
        }

        return (count, watch.Elapsed.TotalSeconds, wrong, tables);
    }

    private static async Task<Dictionary<ulong, string>> EnrollAsync(ProcessCluster cluster)
    {
        var workers = new Dictionary<ulong, string>();
        for (var number = 1; number <= 3; number++)
        {
            var address = string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{6200 + number}");
            var answer = await cluster.Nodes[0].Client.RegisterWorkerAsync(new RegisterWorkerRequest
            {
                GrpcAddress = address,
                RaftAddress = string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{7200 + number}"),
            });
            await cluster.Nodes[0].Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = answer.WorkerId });
            workers.Add(ulong.Parse(answer.WorkerId, CultureInfo.InvariantCulture), address);
        }

        return workers;
    }

    private static async Task<(string[] Vectors, ulong[] Owners)> GetOwnersAsync(PlacementService.PlacementServiceClient driver)
    {
        string[] vectors = [.. Enumerable.Range(0, Vectors).Select(number => $"vector-{number}")];
        var owners = new ulong[vectors.Length];
        for (var i = 0; i < vectors.Length; i++)
        {
            owners[i] = (await driver.GetWorkerAsync(new GetWorkerRequest { Collection = Collection, VectorId = vectors[i] })).ShardId;
        }

        return (vectors, owners);
    }

    // All workers hold all shards, so any worker can be reported as the leader.
    private static async Task ChangeLeadersAsync(
        PlacementService.PlacementServiceClient driver, Dictionary<ulong, string> workers, ulong[] shards, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(ChangeInterval);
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
