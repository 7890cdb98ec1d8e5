using System.Text.Json;
using Vectron.PlacementDriver.Cli.Takeover;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Takeover;

/// <summary>
/// Tests imports whose shards have more or fewer replicas than the factor. The recorded cluster has 16 shards on
/// workers 1 to 3.
/// </summary>
[Collection(SharedCluster.Name)]
public sealed class ImportReplicaCountTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Import_WithAFourthReplica_KeepsItAndDistrustsOnlyThatOne()
    {
        await using var oldDriver = await StartWithAddedWorkersAsync("write");
        await using var cluster = await ProcessCluster.StartLightweightAsync(1);

        var unclear = await RunAsync(cluster, "import", oldDriver.Address);
        var run = await RunAsync(cluster, "import", oldDriver.Address, "--replication-factor", "3");

        unclear.ExitCode.Should().Be((int)ExitCode.Refused);
        unclear.Output.Should().Contain("the replication factor of 'products' is unclear");
        run.ExitCode.Should().Be(0, run.ToString());
        run.Output.Should().Contain("will be removed after a scrub", Exactly.Once());
        (await RunAsync(cluster, "doctor")).Output.Should()
            .Contain("such as shard 1 on worker 4").And.NotContain("this concerns");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Import_WithSearchOnlyReplicas_DropsThemAndDistrustsNoOther()
    {
        await using var oldDriver = await StartWithAddedWorkersAsync("search_only", "search_only");
        await using var cluster = await ProcessCluster.StartLightweightAsync(1);

        var run = await RunAsync(cluster, "import", oldDriver.Address);

        run.ExitCode.Should().Be(0, run.ToString());
        run.Output.Should().Contain("replicas on search-only workers: 32").And.NotContain("more than 3");
        var request = new GetCollectionStatusRequest { Name = "products" };
        var status = await cluster.Nodes[0].Client.GetCollectionStatusAsync(request);
        status.Shards.Should().OnlyContain(shard => shard.Replicas.Count == 3 && shard.ReplicaGrpcAddresses.Count == 3);
    }

    [Fact]
    public async Task Notes_WithTooFewReplicasBesidesASearchOnlyOne_WarnOfEmptyReplicas()
    {
        await using var oldDriver = await StartWithAddedWorkersAsync("search_only");

        var (obstacles, notes) = TakeoverChecks.Run(await ReadAsync(oldDriver), replicationFactor: 4);

        obstacles.Should().BeEmpty();
        notes.Should().ContainMatch("shards with fewer than 4 replicas: 16;*empty*--replication-factor 3 *");
    }

    [Fact]
    public async Task Notes_WithOneShardThatLostAReplica_AdviseNoFactorThatShrinksTheOthers()
    {
        await using var oldDriver = await StartWithAddedWorkersAsync();
        var cluster = await ReadAsync(oldDriver);
        cluster.Collections[0].Shards[0].Replicas.RemoveAt(0);

        var (_, notes) = TakeoverChecks.Run(cluster, replicationFactor: 3);

        notes.Should().ContainMatch("shards with fewer than 3 replicas: 1;*empty*--replication-factor can cost*")
            .And.NotContainMatch("*--replication-factor 2*");
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Doctor_AfterAnImport_PrintsEachReasonForAPauseOnce()
    {
        await using var oldDriver = await StartWithAddedWorkersAsync();
        await using var cluster = await ProcessCluster.StartLightweightAsync(1);
        await RunAsync(cluster, "import", oldDriver.Address);

        (await RunAsync(cluster, "doctor")).Output.Should()
            .Contain("been paused", Exactly.Once()).And.Contain("applies, run 'vectron-pd scheduling resume all'");
        using var json = JsonDocument.Parse((await RunAsync(cluster, "doctor", "-o", "json")).Output);
        json.RootElement.GetProperty("findings").EnumerateArray()
            .Count(finding => finding.GetProperty("check").GetString() == "paused").Should().Be(6);

        await RunAsync(cluster, "scheduling", "resume", "merge");
        await RunAsync(cluster, "scheduling", "pause", "merge", "--reason", "night: shift");
        (await RunAsync(cluster, "doctor")).Output.Should()
            .ContainAll("leader-balance and split have been paused", "resume KIND' for each", "merge has been paused");
    }

    // The Go driver appends each new replica, and increments the shard's epoch.
    private static async Task<RecordedDriver> StartWithAddedWorkersAsync(params string[] roles)
    {
        var driver = await RecordedDriver.StartAsync(untilMs: 80_000);
        driver.ModifyResponse = message =>
        {
            foreach (var (index, role) in roles.Index())
            {
                var id = (ulong)index + 4;
                var worker = new WorkerInfo
                {
                    WorkerId = $"{id}",
                    GrpcAddress = $"127.0.0.1:2620{id}",
                    RaftAddress = $"127.0.0.1:2720{id}",
                    Healthy = true,
                    State = WorkerState.Ready,
                    Metadata = { ["role"] = role },
                };
                (message as ListWorkersResponse)?.Workers.Add(worker);
                foreach (var shard in (message as GetCollectionStatusResponse)?.Shards ?? [])
                {
                    shard.Replicas.Add(id);
                    shard.ReplicaGrpcAddresses.Add(worker.GrpcAddress);
                    shard.ShardEpoch++;
                }
            }
        };
        return driver;
    }

    private static Task<OldClusterState> ReadAsync(RecordedDriver driver) =>
        OldDriverReader.ReadAsync(driver.Address, TimeSpan.FromMinutes(1), CancellationToken.None);

    private static Task<CliRun> RunAsync(ProcessCluster cluster, params string[] arguments) =>
        InProcessCli.RunAsync([.. arguments, "--address", cluster.Nodes[0].Addresses.Grpc]);
}
