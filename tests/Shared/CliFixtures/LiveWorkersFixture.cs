using System.Text.Json;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Scrubbing;
using Vectron.PlacementDriver.Simulator.Serving;
using Vectron.PlacementDriver.Simulator.Workers;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Testing.CliFixtures;

/// <summary>Runs one node, and three simulated workers that serve the two shards of <c>docs</c> over gRPC.</summary>
internal sealed class LiveWorkersFixture : IAsyncDisposable
{
    /// <summary>Enough writes to make both shards compact their logs.</summary>
    public const int WritesToForceCompaction = 400;

    private readonly IAsyncDisposable node;

    private LiveWorkersFixture(IAsyncDisposable node, string address, TimeProvider? time = null)
    {
        (this.node, Address) = (node, address);
        Workers = new LiveWorkers([Address], time);
        Client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = [Address], CallTimeout = Eventually.Limit });
    }

    /// <summary>The options of a scrub that waits neither for its rate nor for a timeout.</summary>
    public static ScrubOptions QuickScrub { get; } = new(1, int.MaxValue, Eventually.Limit, DryRun: false);

    public LiveWorkers Workers { get; }

    public PlacementDriverClient Client { get; }

    public LiveCollection Docs { get; private set; } = null!;

    /// <summary>The node's state, if it runs in the test process.</summary>
    public InMemoryReplicationHost Replication { get; private init; } = null!;

    /// <summary>What the node has logged, if it runs with Raft.</summary>
    public string Log => ((ProcessCluster)node).Nodes[0].Output;

    public string Address { get; }

    /// <summary>Starts a whole node, with Raft and a log.</summary>
    public static async Task<LiveWorkersFixture> StartAsync()
    {
        var cluster = await ProcessCluster.StartLightweightAsync(
            1, "-unhealthy-after", "1h", "-shards-per-collection", "2");
        var fixture = new LiveWorkersFixture(cluster, cluster.Nodes[0].Addresses.Grpc);
        await Eventually.ResultAsync(() => fixture.Client.Admin.GetClusterStatusAsync(), status =>
            status.Value.FeatureLevel == FeatureLevels.Newest);
        await fixture.Workers.AddAsync(3);
        fixture.Docs = await fixture.Workers.CreateCollectionAsync("docs");
        return fixture;
    }

    /// <summary>Starts the node in the test process, without Raft. That takes a fraction of the time.</summary>
    public static async Task<LiveWorkersFixture> StartInProcessAsync(
        string distance = "cosine",
        int dimension = 4,
        WorkerKind kind = WorkerKind.Today,
        TimeProvider? time = null,
        bool supportsRejoin = false,
        bool supportsSplits = false)
    {
        time ??= TimeProvider.System;
        var replication = new InMemoryReplicationHost(time, featureLevel: FeatureLevels.Newest);
        var server = await RunningServer.StartAsync(replication, time);
        await Eventually.ResultAsync(() => Task.FromResult(replication.Current.Identity), identity => identity is not null);
        replication.Apply(new UpdateSettings([new SettingValue("shards_per_collection", 2)])).IsAccepted.Should().BeTrue();
        var fixture = new LiveWorkersFixture(server, server.Grpc.Authority, time) { Replication = replication };
        fixture.Workers.AnnounceDot = distance == "dot";
        fixture.Workers.SupportRejoin = supportsRejoin;
        fixture.Workers.SupportSplits = supportsSplits;
        await fixture.Workers.AddAsync(3, kind);
        fixture.Docs = await fixture.Workers.CreateCollectionAsync("docs", dimension, distance);
        return fixture;
    }

    public Task<CliRun> RunAsync(params string[] arguments) => InProcessCli.RunAsync([.. arguments, "--address", Address, "--timeout", "1m"]);

    /// <summary>Scrubs <c>docs</c>.</summary>
    /// <returns>The exit code, and "worker:status" for each copy that is not ok. Duplicate
    /// entries are removed.</returns>
    public async Task<(int ExitCode, string Findings)> ScrubAsync(params string[] arguments)
    {
        var run = await RunAsync(["scrub", "docs", "-o", "json", "--rate", "100000", .. arguments]);
        using var json = JsonDocument.Parse(run.Output);
        var findings = json.RootElement.GetProperty("copies").EnumerateArray()
            .Select(copy => $"{copy.GetProperty("workerId")}:{copy.GetProperty("status")}")
            .Where(finding => !finding.EndsWith(":ok", StringComparison.Ordinal));
        return (run.ExitCode, string.Join(' ', findings.Distinct().Order(StringComparer.Ordinal)));
    }

    /// <summary>Scrubs shards as they were listed earlier, without real waits.</summary>
    public Task<ScrubOutcome> ScrubListedAsync(IEnumerable<ShardCopies> shards) =>
        new Scrubber(Client, QuickScrub, new ScrubClock()).RunAsync([.. shards], _ => { }, CancellationToken.None);

    /// <summary>Runs a command and compares its output with a golden file.</summary>
    public async Task ShouldMatchGoldenAsync(string name, params string[] arguments)
    {
        var run = await RunAsync(arguments);
        var output = Workers.All.Aggregate(run.Output, (text, worker) => text.Replace(worker.Address, $"<worker-{worker.Id}>", StringComparison.Ordinal));
        GoldenOutput.ShouldEqual(name, run with { Output = output }, cluster: null);
    }

    /// <summary>The ids of the workers that appear in at least one shard's route.</summary>
    public async Task<ulong[]> GetRoutedWorkerIdsAsync()
    {
        var status = await Client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = "docs" });
        var addresses = status.Value.Shards.SelectMany(shard => shard.ReplicaGrpcAddresses.Append(shard.LeaderGrpcAddress)).ToHashSet();
        return [.. Workers.All.Where(worker => addresses.Contains(worker.Address)).Select(worker => worker.Id)];
    }

    public async Task<ShardCopies[]> GetShardsAsync() =>
        [.. (await Client.Admin.DescribeCopiesAsync(new DescribeCopiesRequest { Collection = "docs" })).Value.Shards];

    public async Task<CopyDescription[]> GetCopiesAsync() => [.. (await GetShardsAsync()).SelectMany(shard => shard.Copies)];

    /// <summary>Lets the driver know that every shard was written, without waiting 10 s for it to log the heartbeats.</summary>
    public Task ReportWritesAsync() => Eventually.ResultAsync(
        async () =>
        {
            await Workers.SendHeartbeatsAsync();
            var withoutDelay = Replication.Current with { Settings = Replication.Current.Settings with { UnhealthyAfterMs = 0 } };
            if (Replication.BufferedHeartbeats.BuildDueCommand(withoutDelay, Replication.NowUnixMs) is { } heartbeats)
            {
                Replication.Apply(heartbeats);
            }

            return await GetShardsAsync();
        },
        shards => !shards.Any(shard => shard.NeverWritten));

    /// <summary>Stops a worker, runs an action, and starts the worker again.</summary>
    public async Task RunWhileStoppedAsync(LiveWorker worker, Action action)
    {
        await Workers.SendHeartbeatsAsync();
        await worker.StopAsync();
        action();
        await Workers.SendHeartbeatsAsync();
        await worker.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await Workers.DisposeAsync();
        await Client.DisposeAsync();
        await node.DisposeAsync();
    }
}
