using System.Text.Json;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

/// <summary>Tests the commands that show a healthy cluster.</summary>
/// <remarks>
/// A node gives the others one second to describe themselves, which a busy machine may miss. So the tests of
/// <c>status</c>, <c>members</c> and <c>doctor</c> retry.
/// </remarks>
[Collection(SharedCluster.Name)]
public sealed class OverviewTests(ClusterFixture cluster)
{
    [Fact]
    public Task Status_OfAHealthyCluster_ReportsHealthy() => Retry.UntilPassedAsync(
        () => AssertMatchesGoldenFileAsync("status", maskNumbers: false, "status"));

    [Fact]
    public Task Status_AsJson_MatchesItsGoldenFile() => Retry.UntilPassedAsync(
        () => AssertMatchesGoldenFileAsync("status-json", maskNumbers: false, "status", "--output", "json"));

    [Fact]
    public Task Members_AsJson_ShowsAddressRoleAndDiskSizeOfEachNode() => Retry.UntilPassedAsync(async () =>
    {
        var run = await RunAsync("members", "-o", "json");

        using var json = JsonDocument.Parse(run.Output);
        var nodes = json.RootElement.GetProperty("nodes").EnumerateArray().ToList();
        nodes.Select(node => node.GetProperty("nodeId").GetInt32()).Should().Equal(1, 2, 3);
        nodes.Select(node => node.GetProperty("grpcAddress").GetString()).Should().Equal(
            cluster.Nodes.Select(node => node.Addresses.Grpc));
        nodes.Select(node => node.GetProperty("role").GetString()).Order().Should().Equal("follower", "follower", "leader");
        nodes.Select(node => node.GetProperty("diskTotalBytes").GetInt64()).Should().OnlyContain(bytes => bytes > 0);
    });

    [Fact]
    public Task Members_AsTable_HasOneRowPerNode() => Retry.UntilPassedAsync(async () =>
    {
        var run = await RunAsync("members");

        // Any node may win the election, so give all nodes the same role before the comparison.
        run = run with { Output = run.Output.Replace("follower", "leader  ", StringComparison.Ordinal) };
        GoldenOutput.ShouldEqual("members", run, cluster, maskNumbers: true);
    });

    [Fact]
    public async Task Verify_OfAHealthyCluster_FindsNoProblemOnAnyNode()
    {
        var run = await RunAsync("verify", "-o", "json");

        run.ExitCode.Should().Be(0, run.ToString());
        using var json = JsonDocument.Parse(run.Output);
        json.RootElement.GetProperty("sound").GetBoolean().Should().BeTrue();
        json.RootElement.GetProperty("nodes").EnumerateArray().Select(node => node.GetInt32()).Should().Equal(1, 2, 3);
        json.RootElement.GetProperty("shards").GetInt32().Should().BeGreaterThan(0);
        json.RootElement.GetProperty("findings").GetArrayLength().Should().Be(0);
        (await RunAsync("verify")).Output.Should().Contain("nodes 1, 2, 3 compared").And.EndWith("sound\n");
    }

    [Fact]
    public async Task Workers_AsTable_MatchesItsGoldenFile() => await AssertMatchesGoldenFileAsync("workers", maskNumbers: false, "workers");

    [Fact]
    public async Task Workers_WithWideOption_ShowsEveryColumn() => await AssertMatchesGoldenFileAsync("workers-wide", maskNumbers: false, "workers", "--wide");

    [Fact]
    public async Task Workers_AsJson_MatchesItsGoldenFile() => await AssertMatchesGoldenFileAsync("workers-json", maskNumbers: false, "workers", "-o", "json");

    [Fact]
    public async Task Collections_AsTable_MatchesItsGoldenFile() => await AssertMatchesGoldenFileAsync("collections", maskNumbers: false, "collections");

    [Fact]
    public async Task Shards_OfACollection_AreListed() => await AssertMatchesGoldenFileAsync("shards", maskNumbers: false, "shards", "docs");

    [Fact]
    public async Task Shards_WithProblemsOptionInAHealthyCluster_ListsNoShards() =>
        await AssertMatchesGoldenFileAsync("shards-problems", maskNumbers: false, "shards", "--problems");

    [Fact]
    public async Task Shards_OfAnUnknownCollection_FailsWithNotFound() => await AssertMatchesGoldenFileAsync("shards-unknown", maskNumbers: false, "shards", "nothing");

    [Fact]
    public async Task Route_OfAVector_NamesShardAndWorker() => await AssertMatchesGoldenFileAsync("route", maskNumbers: false, "route", "docs", "hello");

    [Fact]
    public async Task Shards_OfAWorker_AreListed() => await AssertMatchesGoldenFileAsync("shards-worker", maskNumbers: false, "shards", "--worker", "4");

    [Fact]
    public Task Doctor_OfATestCluster_ReportsNoError() => Retry.UntilPassedAsync(
        () => AssertMatchesGoldenFileAsync("doctor", maskNumbers: false, "doctor"));

    private async Task AssertMatchesGoldenFileAsync(string goldenFileName, bool maskNumbers, params string[] arguments) =>
        GoldenOutput.ShouldEqual(goldenFileName, await RunAsync(arguments), cluster, maskNumbers);

    private Task<CliRun> RunAsync(params string[] arguments) => cluster.RunAsync([.. arguments, "--timeout", "50s"]);
}
