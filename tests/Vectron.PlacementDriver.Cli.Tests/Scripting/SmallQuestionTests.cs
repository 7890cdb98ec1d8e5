using Grpc.Core;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Scripting;

/// <summary>
/// Asks small questions of a cluster with a small collection, <c>docs</c>, beside a large one. The shards that a
/// question must not read are damaged, so that any look at their replicas throws.
/// </summary>
[Trait("Category", "Long")]
public sealed class SmallQuestionTests : IAsyncLifetime
{
    private const string FocusNote = "only the collections that this change concerns were checked";
    private const int WorkerCount = 12;
    private const int SmallShardCount = 4;
    private const int LargeShardCount = 1_200;

    private readonly FakeTimeProvider time = new(new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero));
    private InMemoryReplicationHost replication = null!;
    private RunningServer server = null!;
    private PlacementDriverClient client = null!;

    public async Task InitializeAsync()
    {
        replication = new InMemoryReplicationHost(time);
        server = await RunningServer.StartAsync(replication, time);
        client = Connect(server);
        await Eventually.TrueAsync(() => replication.Current.Peers.Count == 1);
        Apply(new UpdateSettings([new SettingValue("newcomer_wait_ms", 0)]));
        for (var id = 1UL; id <= WorkerCount; id++)
        {
            Apply(BusyFleet.CreateRegistration(id));
        }

        SendHeartbeats();
        CreateCollection("docs", SmallShardCount);
        CreateCollection("large", LargeShardCount);
        SendHeartbeats();
        SendHeartbeats();
    }

    public async Task DisposeAsync()
    {
        await client.DisposeAsync();
        await server.DisposeAsync();
    }

    private static PlacementDriverClient Connect(RunningServer server) => new(new PlacementDriverClientOptions
    {
        Addresses = [server.Grpc.Authority],
        CallTimeout = Eventually.Limit,
    });

    [Theory]
    [InlineData("shards docs")]
    [InlineData("shards docs --problems")]
    [InlineData("collections show docs")]
    [InlineData("scheduling")]
    [InlineData("explain 1")]
    [InlineData("explain 1 --worker 12")]
    [InlineData("collections delete docs --dry-run")]
    [InlineData("collections protect docs --dry-run")]
    [InlineData("placement set docs --replication-factor 5 --dry-run")]
    [InlineData("placement set docs --replication-factor 1 --dry-run")]
    public async Task Command_ReadsNoShardOfAnotherCollection(string command)
    {
        var expected = await RunAsync(command);
        DamageShards(shard => shard.Collection != "docs");

        var run = await RunAsync(command);

        run.Should().Be(expected);
        run.ExitCode.Should().Be(0, run.ToString());
    }

    [Fact]
    public async Task ShardsOfAWorker_ReadsNoShardOfOtherWorkers()
    {
        var expected = await RunAsync("shards --worker 1");
        DamageShards(shard => !shard.Replicas.Contains(1UL));

        (await RunAsync("shards --worker 1")).Should().Be(expected);
        expected.Output.Split('\n').Count(line => line.Contains(" full", StringComparison.Ordinal))
            .Should().Be(replication.Current.Workers[1].Shards.Count);
    }

    [Fact]
    public async Task Members_ReadsNoShard_UnlikeStatus()
    {
        DamageShards(_ => true);

        (await RunAsync("members")).ExitCode.Should().Be(0);
        (await RunAsync("haproxy-config")).Output.Should().Contain("node-1.test");
        var cluster = new ClusterService.ClusterServiceClient(server.Channel);
        await cluster.Awaiting(each => each.GetClusterStatusAsync(new()).ResponseAsync)
            .Should().ThrowAsync<RpcException>();
    }

    [Fact]
    public async Task StatusWithoutHealth_StillRevealsASecondCluster()
    {
        replication.UpdateStatus(status => status with { IsSecondCluster = true });
        var local = new PlacementCallOptions { Consistency = Consistency.Local };

        var answer = await client.Admin.GetClusterStatusAsync(new() { SkipHealth = true }, local, default);

        SecondCluster.IsSourceOf(answer.Value).Should().BeTrue();
        answer.Value.LeaderNodeId.Should().Be(0);
    }

    // A node of an earlier version ignores the request to skip, and so sends the whole picture.
    [Fact]
    public async Task Summary_HasOnlyTheUnsoundShards_AndGivesTheSameReportsAsTheWholePicture()
    {
        CreateCollection("unled", SmallShardCount);
        Apply(new DeleteCollection("docs"));

        var summary = await client.GetPictureAsync(ClusterStateReader.CreateSummaryRequest());
        var whole = await client.GetPictureAsync(new WatchRequest { ShardHealth = true, Sizes = true, Rules = true });

        summary.Shards.Should().HaveCount(2 * SmallShardCount);
        whole.Shards.Should().HaveCount((2 * SmallShardCount) + LargeShardCount);
        WorkersReport.Of(summary, new()).Workers.Should().BeEquivalentTo(
            WorkersReport.Of(whole, new()).Workers, options => options.ComparingByMembers<WorkersReport.WorkerRow>());
        CollectionsReport.Of(summary).Collections.Should().BeEquivalentTo(
            CollectionsReport.Of(whole).Collections, options => options.WithStrictOrdering());
        ShardsReport.Of(summary, collection: null, workerId: null, problemsOnly: true).Shards.Select(row => row.ShardId)
            .Should().Equal(ShardsReport.Of(whole, null, null, problemsOnly: true).Shards.Select(row => row.ShardId));
    }

    [Fact]
    public async Task PictureOfACollection_IncludesItsRetiringAndFormingShards()
    {
        Apply(new DeleteCollection("docs"));
        CreateCollection("docs", SmallShardCount);
        var state = replication.Current;
        var origin = state.Shards[state.Collections["docs"].Routes.ShardIds[0]];
        var successor = origin with { Id = state.NextShardId, ReshapeId = origin.Id };
        var split = new ShardReshape
        {
            Id = origin.Id,
            Kind = ReshapeKind.Split,
            Phase = default,
            Collection = "docs",
            Origins = [origin.Id],
            Successors = [successor.Id],
            Reason = CodedMessage.FromText("it is large"),
            StartedUnixMs = state.ClockUnixMs,
            PhaseSinceUnixMs = state.ClockUnixMs,
            DeadlineUnixMs = long.MaxValue,
        };
        replication.Restore(state with
        {
            Shards = state.Shards.Add(successor.Id, successor),
            Reshapes = state.Reshapes.Add(split.Id, split),
        });

        var picture = await client.GetPictureAsync(new WatchRequest { Collection = "docs" });

        picture.Shards.Should().HaveCount((2 * SmallShardCount) + 1);
    }

    [Fact]
    public async Task ShardsList_StillListsEveryCollection() =>
        (await RunAsync("shards list")).Should().Be(await RunAsync("shards"));

    [Fact]
    public async Task DryRunOfAHigherFactor_CountsItsMoves_AndSaysWhatItLeftOut()
    {
        DamageShards(shard => shard.Collection != "docs");
        var change = new SetPlacementRequest { Collection = "docs", Rules = new() { ReplicationFactor = 5 } };

        var dryRun = await new DryRunService.DryRunServiceClient(server.Channel)
            .DryRunAsync(new DryRunRequest { SetPlacement = change });

        dryRun.Plan[0].Should().StartWith("4 moves");
        dryRun.Plan[^1].Should().Contain($"{FocusNote}, so the real plan may have many more moves.");
    }

    [Fact]
    public async Task Explain_StillFindsAMoveThatIsDue()
    {
        Apply(new DrainWorker(replication.Current.Shards[1].Replicas[0]));

        (await RunAsync("explain 1")).Output.Should().Match("*drain*of shard 1 * is due*");
    }

    [Fact]
    public async Task Explain_WhileTheTotalsMustStayUneven_ReadsOnlyASample()
    {
        CreateCollection("last", 3 * SmallShardCount);
        foreach (var name in replication.Current.Collections.Keys)
        {
            Apply(new SetCollectionPlacement(name, 3, new CollectionPlacement([], [], ["barred"]), Forced: false));
        }

        Apply(BusyFleet.CreateRegistration(WorkerCount + 1) with { Location = new("", "barred", "") });
        SendHeartbeats();
        DamageShards(shard => shard.Collection == "last");

        (await RunAsync("explain 1")).Output.Should().Contain("No move is due.");
    }

    // Placing a new shard reads a few of each worker's newest shards, so only the plan is tested on damaged ones.
    [Fact]
    public void PlanForACreation_ReadsNoShardOfAnotherCollection()
    {
        var before = Damage(replication.Current, shard => shard.Collection == "large");
        CreateCollection("new", SmallShardCount);
        var after = Damage(replication.Current, shard => shard.Collection == "large");

        MovePlan.DescribeChange(before, after, ["new"], waitReasons: null, default).Should().BeEmpty();
    }

    [Fact]
    public async Task DryRunOfADrain_PlansOnlyTheCollectionsOnTheWorker_AndFindsAllItsMoves()
    {
        Apply(BusyFleet.CreateRegistration(WorkerCount + 1));
        SendHeartbeats();
        CreateCollection("new", SmallShardCount);
        SendHeartbeats();
        var replicaCount = replication.Current.Workers[WorkerCount + 1].Shards.Count;

        var run = await RunAsync($"worker drain {WorkerCount + 1} --dry-run");

        run.Output.Should().Match($"*The plan would be: *: {replicaCount} drain*{FocusNote}*");
    }

    private void Apply(Command command) => replication.Apply(command).IsAccepted.Should().BeTrue();

    private void CreateCollection(string name, int shardCount)
    {
        Apply(new UpdateSettings([new SettingValue("shards_per_collection", shardCount)]));
        Apply(new CreateCollection(name, 4, Distance.Cosine) { FirstShardId = 1 });
    }

    private void SendHeartbeats()
    {
        foreach (var id in replication.Current.Workers.Keys)
        {
            Apply(BusyFleet.CreateHeartbeat(replication.Current, id));
        }
    }

    private void DamageShards(Func<Shard, bool> shouldDamage) =>
        replication.Restore(Damage(replication.Current, shouldDamage));

    private static PlacementSnapshot Damage(PlacementSnapshot state, Func<Shard, bool> shouldDamage)
    {
        var damaged = state.Shards.Values.Where(shouldDamage)
            .Select(shard => KeyValuePair.Create(shard.Id, shard with { Replicas = default }));

        // The clock moves, because the node shares its answers about one revision and time.
        return state with { Shards = state.Shards.SetItems(damaged), ClockUnixMs = state.ClockUnixMs + 1 };
    }

    private Task<CliRun> RunAsync(string command) =>
        InProcessCli.RunAsync([.. command.Split(' '), "--address", server.Grpc.Authority, "--timeout", "1m"]);
}
