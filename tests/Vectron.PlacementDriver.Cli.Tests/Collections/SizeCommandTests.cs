using System.Text.Json.Nodes;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Collections;

/// <summary>The sizes in <c>collections</c>, <c>shards</c> and <c>status</c>. Each collection has one shard.</summary>
[Trait("Category", "Long")]
public sealed class SizeCommandTests : IAsyncLifetime
{
    private static readonly (string Name, int Dimension, long? Vectors)[] Tenants =
        [("absent", 4, null), ("empty", 4, 0), ("many", 4, 737), ("wide", 1_024, 20)];

    private readonly FakeTimeProvider time = new(new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero));
    private InMemoryReplicationHost replication = null!;
    private RunningServer server = null!;

    public async Task InitializeAsync()
    {
        replication = new InMemoryReplicationHost(time);
        server = await RunningServer.StartAsync(replication, time);
        await Eventually.TrueAsync(() => replication.Current.Peers.Count == 1);
        Apply(new UpdateSettings([new("shards_per_collection", 1), new("replication_factor", 1)]));
        Apply(BusyFleet.CreateRegistration(1));
        Apply(BusyFleet.CreateHeartbeat(replication.Current, 1));
        var loads = new List<ShardLoad>();
        foreach (var (name, dimension, vectors) in Tenants)
        {
            Apply(new CreateCollection(name, dimension, Distance.Cosine) { FirstShardId = 1 });
            if (vectors is { } count)
            {
                loads.Add(new ShardLoad(replication.Current.Collections[name].Routes.ShardIds[0], count, 0));
            }
        }

        Apply(BusyFleet.CreateHeartbeat(replication.Current, 1) with
        {
            Load = WorkerLoad.None with { DiskMilliPercent = 61_500 },
            ShardLoads = [.. loads],
        });
    }

    public async Task DisposeAsync() => await server.DisposeAsync();

    [Theory]
    [InlineData("collections")]
    [InlineData("shards")]
    public async Task Table_ShowsPlainNumbers_AndADashForAnUnknownSize(string command)
    {
        var table = (await RunAsync(command)).Output;

        table.Should().MatchRegex(@"many .* 737 +11\.5 KiB ").And.MatchRegex("empty .* 0 +0 B ")
            .And.MatchRegex("absent .* - +- ").And.NotMatchRegex("absent .* 0 B ");
    }

    [Theory]
    [InlineData("collections", "name")]
    [InlineData("shards", "collection")]
    public async Task Sort_PutsTheLargestFirst_AndTheUnknownLast(string command, string nameField)
    {
        var byVectors = (await RunJsonAsync($"{command} --sort vectors"))[command]!.AsArray();
        var byBytes = (await RunJsonAsync($"{command} --sort Bytes"))[command]!.AsArray();

        byVectors.Select(row => (long?)row!["vectors"]).Should().Equal(737, 20, 0, null);
        byBytes.Select(row => (long?)row!["bytes"]).Should().Equal(81_920, 11_792, 0, null);
        byBytes.Select(row => (string?)row![nameField]).Should().Equal("wide", "many", "empty", "absent");
        (await RunAsync($"{command} --sort age")).Errors.Should().Contain("must be vectors or bytes");
    }

    [Fact]
    public async Task Show_HasTheSize()
    {
        (await RunAsync("collections show many")).Output.Should().MatchRegex(@"vectors +737 \(11\.5 KiB\)");
        (await RunAsync("collections show absent")).Output.Should().MatchRegex("vectors +not reported");
    }

    [Fact]
    public async Task Status_HasTheTotalsAndTheFullestDisk()
    {
        var json = await RunJsonAsync("status");

        (await RunAsync("status")).Output.Should().ContainAll(
            "757 (91.5 KiB), without 1 shard of unknown size", "the fullest is 61% full, on worker 1");
        ((long?)json["vectors"], (long?)json["bytes"], (long?)json["unreportedShards"]).Should().Be((757, 93_712, 1));
        ((double?)json["fullestDisk"]!["percent"]).Should().Be(61.5);
    }

    private void Apply(Command command) => replication.Apply(command).IsAccepted.Should().BeTrue();

    private async Task<JsonNode> RunJsonAsync(string command) =>
        JsonNode.Parse((await RunAsync($"{command} -o json")).Output)!;

    private Task<CliRun> RunAsync(string command) =>
        InProcessCli.RunAsync([.. command.Split(' '), "--address", server.Grpc.Authority, "--timeout", "1m"]);
}
