using System.Diagnostics;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Scrubbing;
using Vectron.PlacementDriver.Simulator.Serving;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Demo;

/// <summary>The steps of the demo. Each says what it does, and then reports what the driver answered.</summary>
internal sealed class Tour(DemoCluster cluster, CancellationToken cancellationToken)
{
    public const string Collection = "products";

    private const int WorkerCount = 6;
    private const int Dimension = 768;
    private const string Distance = "cosine";
    private const int VectorCount = 100;

    // The default waits for the caches of real gateways, and the tour has none.
    private const int RouteGraceMs = 100;

    private static readonly ScrubOptions ScrubOptions =
        new(Searches: 1, Rate: 1_000, DemoCluster.Patience, DryRun: false);

    private static readonly string[] VectorIds = ["chair", "table", "sofa"];

    private readonly ClusterObserver observer = new(cluster.Driver, cancellationToken);
    private readonly Stopwatch stepClock = new();
    private int stepNumber;

    private string StepTime => $"{stepClock.Elapsed.TotalSeconds:F2} s";

    public async Task RunAsync()
    {
        var clock = Stopwatch.StartNew();
        Console.WriteLine("A tour of the placement driver. The nodes are real; the workers are simulated.\n");

        await StartNodesAsync();
        await StartWorkersAsync();
        var collection = await CreateCollectionAsync();
        await ShowRoutesAsync();
        var node = await KillLeaderAsync();
        var worker = await StopWorkerAsync();
        await RestartAsync(node, worker);
        var shardId = await DamageCopyAsync(collection);
        await AwaitRepairAsync(shardId);

        Console.WriteLine($"\nThe tour took {clock.Elapsed.TotalSeconds:F1} s.");
    }

    private async Task StartNodesAsync()
    {
        var addresses = string.Join(", ", cluster.Nodes.Select(node => node.GrpcAddress));
        BeginStep($"Start the nodes on {addresses}");
        await Task.WhenAll(cluster.Nodes.Select(node => node.StartAsync(cancellationToken)));
        var status = await observer.WaitForStatusAsync(
            "all nodes to serve at the newest feature level",
            status => AllNodesServe(status) && status.FeatureLevel == status.NewestFeatureLevel);
        Report($"After {StepTime}, {status.Nodes.Count} nodes serve, and node {status.LeaderNodeId} leads.");
    }

    private async Task StartWorkersAsync()
    {
        BeginStep("Start the simulated workers");
        cluster.Workers.SupportRejoin = true;
        await cluster.Workers.AddAsync(WorkerCount, WorkerKind.FullSnapshots, cancellationToken);
        var status = await observer.WaitForStatusAsync(
            "the heartbeats of all workers", status => status.Counts.HealthyWorkers >= WorkerCount);
        Report($"After {StepTime}, {status.Counts.HealthyWorkers} workers have registered and send heartbeats.");
    }

    private async Task<LiveCollection> CreateCollectionAsync()
    {
        BeginStep($"Create the collection '{Collection}'");
        var collection =
            await cluster.Workers.CreateCollectionAsync(Collection, Dimension, Distance, cancellationToken);
        var shards = await observer.WaitForShardsAsync("all shards to be ready", AreAllReady);
        Report($"After {StepTime}, {shards.Count} shards are ready, with {shards[0].Replicas.Count} replicas each.");

        var replicaWorkerIds = shards.SelectMany(shard => shard.Replicas).ToArray();
        var replicasPerWorker = cluster.Workers.All.Select(worker => replicaWorkerIds.Count(id => id == worker.Id));
        var spread = string.Join(", ", replicasPerWorker);
        Report($"The {replicaWorkerIds.Length} replicas are spread over the workers: {spread}.");
        return collection;
    }

    private async Task ShowRoutesAsync()
    {
        BeginStep("Ask for the routes of some vectors, as a gateway does");
        foreach (var vectorId in VectorIds)
        {
            await ReportRouteAsync(vectorId);
        }
    }

    private async Task<DemoNode> KillLeaderAsync()
    {
        var before = await observer.WaitForLeaderAsync();
        var leader = cluster.Nodes.Single(node => node.Id == before.LeaderNodeId);

        BeginStep($"Kill the leader, node {leader.Id}, and create another collection at once");
        await leader.KillAsync();
        var request = new CreateCollectionRequest { Name = "reviews", Dimension = Dimension, Distance = Distance };
        await cluster.Driver.CreateCollectionAsync(request, cancellationToken: cancellationToken);
        var writeTime = StepTime;

        var after = await observer.WaitForLeaderAsync();
        Report($"After {writeTime}, that write has succeeded, and node {after.LeaderNodeId} leads.");
        return leader;
    }

    private async Task<LiveWorker> StopWorkerAsync()
    {
        // Send two heartbeats, so that the driver notices the stop at once. A node treats a closed connection as a
        // crash only if the connection has carried two heartbeats, and workers may have reconnected since the failover.
        await cluster.Workers.SendHeartbeatsAsync(cancellationToken);
        await cluster.Workers.SendHeartbeatsAsync(cancellationToken);
        var (_, worker) = await GetRouteAsync(VectorIds[0]);

        BeginStep($"Stop worker {worker.Id} without telling the driver");
        await worker.StopAsync(cancellationToken);
        await observer.WaitForShardsAsync($"routes without worker {worker.Id}", shards => !IsRouted(worker, shards));
        Report($"After {StepTime}, the routes avoid it.");
        await ReportRouteAsync(VectorIds[0]);
        return worker;
    }

    private async Task RestartAsync(DemoNode node, LiveWorker worker)
    {
        BeginStep($"Start node {node.Id} and worker {worker.Id} again");
        await node.StartAsync(cancellationToken);
        await worker.StartAsync(cancellationToken);
        await observer.WaitForShardsAsync($"routes with worker {worker.Id}", shards => IsRouted(worker, shards));
        var status = await observer.WaitForStatusAsync(
            "a healthy cluster", status => AllNodesServe(status) && status.Health.Status == "healthy");
        Report($"After {StepTime}, the cluster is {status.Health.Status}, and the routes use worker {worker.Id}.");
    }

    private async Task<ulong> DamageCopyAsync(LiveCollection collection)
    {
        var settings = new UpdateSettingsRequest { Values = { ["route_grace_ms"] = RouteGraceMs }, By = "the demo" };
        await cluster.Driver.Admin.UpdateSettingsAsync(settings, cancellationToken: cancellationToken);
        var vectorId = collection.Write(VectorCount)[0];
        var shardId = collection.GetShardId(vectorId);

        // A leader would send its own copy to the new replica, so its repair needs an operator.
        var worker = cluster.Workers.All.First(worker => worker.Follows(shardId));
        BeginStep($"Write {VectorCount} vectors, let worker {worker.Id} silently lose one, and scrub its shard");
        worker.LoseVector(vectorId);
        await cluster.Workers.SendHeartbeatsAsync(cancellationToken);
        var scrubber = new Scrubber(cluster.Driver, ScrubOptions, TimeProvider.System);
        var outcome = await observer.PollAsync(
            "a scrub that finds the loss",
            ask: async () => await scrubber.RunAsync([await ListCopiesAsync(shardId)], _ => { }, cancellationToken),
            isReached: scrub => scrub.Copies.Any(copy => copy.Marked));
        var marked = outcome.Copies.First(copy => copy.Marked);
        Report($"After {StepTime}, the copy of shard {shardId} on worker {marked.WorkerId} is marked: "
            + $"it lacks {marked.Missing} of {marked.Sampled} sampled vectors.");
        return shardId;
    }

    private async Task AwaitRepairAsync(ulong shardId)
    {
        BeginStep($"Wait for the driver to repair that, with route_grace_ms lowered to {RouteGraceMs}");
        var watch = new RepairWatch(cluster.Driver, ScrubOptions, [shardId], TimeProvider.System);
        await observer.PollAsync($"the repair of shard {shardId}", RunRoundAsync, _ => watch.Remaining == 0);
        if (watch.Failures.TryGetValue(shardId, out var failure))
        {
            throw new DemoException($"the repair of shard {shardId} has failed: {failure}.");
        }

        var workerIds = (await ListCopiesAsync(shardId)).Copies.Select(copy => copy.WorkerId).Order();
        Report($"After {StepTime}, the shard is on workers {string.Join(", ", workerIds)}, and a new scrub is clean.");

        async Task<string> RunRoundAsync()
        {
            // Each phase of the move waits for a heartbeat.
            await cluster.Workers.SendHeartbeatsAsync(cancellationToken);
            await watch.RunRoundAsync(cancellationToken);
            return watch.Outlook;
        }
    }

    private async Task<ShardCopies> ListCopiesAsync(ulong shardId) =>
        await CopyListing.ReadListedAsync(cluster.Driver.Admin, [shardId], cancellationToken) is [var shard]
            ? shard
            : throw new DemoException($"shard {shardId} was deleted.");

    private async Task ReportRouteAsync(string vectorId)
    {
        var (shardId, worker) = await GetRouteAsync(vectorId);
        Report($"'{vectorId}' is in shard {shardId}, served by worker {worker.Id}.");
    }

    private async Task<(uint ShardId, LiveWorker Worker)> GetRouteAsync(string vectorId)
    {
        var request = new GetWorkerRequest { Collection = Collection, VectorId = vectorId };
        var route = (await cluster.Driver.GetWorkerAsync(request, cancellationToken: cancellationToken)).Value;
        var worker = cluster.Workers.All.FirstOrDefault(worker => worker.Address == route.GrpcAddress)
            ?? throw new DemoException($"a worker that it did not start has registered from {route.GrpcAddress}.");
        return (route.ShardId, worker);
    }

    private bool AllNodesServe(GetClusterStatusResponse status) =>
        status.Nodes.Count(IsServingMember) == cluster.Nodes.Length;

    private static bool IsServingMember(NodeStatus node) => node is { Member: true, Problem: "", WaitingFor: "" };

    private static bool AreAllReady(IList<ShardStatus> shards) => shards.All(shard => shard.Ready);

    private static bool IsRouted(LiveWorker worker, IList<ShardStatus> shards) =>
        shards.Any(shard => shard.ReplicaGrpcAddresses.Contains(worker.Address));

    private void BeginStep(string title)
    {
        cancellationToken.ThrowIfCancellationRequested();
        stepNumber++;
        Console.WriteLine($"{stepNumber}. {title}");
        stepClock.Restart();
    }

    private static void Report(string result) => Console.WriteLine($"   {result}");
}
