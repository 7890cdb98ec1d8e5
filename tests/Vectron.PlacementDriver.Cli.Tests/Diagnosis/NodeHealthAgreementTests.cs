using System.Text.Json;
using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

/// <summary>
/// <c>status</c>, <c>doctor</c>, the page and the metrics must report the same health for the driver's own nodes. The
/// expected findings follow from the faults that the test injects.
/// </summary>
[Trait("Category", "Long")]
public sealed partial class NodeHealthAgreementTests : IDisposable
{
    private const int LagEntries = 1_200;

    // The other checks describe the workers or the test machine. "no-answer" is the command line's own.
    private static readonly string[] ComparedChecks = ["leader", "node-down", "node-waiting", "node-redundancy", "lag"];

    private readonly HttpClient http = new();

    public void Dispose() => http.Dispose();

    [Fact]
    public async Task AllViews_WithALaggingNodeAOneWayPartitionAndALostMajority_ReportTheSameHealth()
    {
        await using var cluster = new ProxiedCluster("-unhealthy-after", "1h", "-replication-factor", "1");
        foreach (var node in cluster.Nodes)
        {
            node.Start();
        }

        await Task.WhenAll(cluster.Nodes.Select(node => node.WaitUntilReadyAsync()));
        await ProcessCluster.EnrollWorkerViaAsync(cluster.Nodes[0]);
        await ExpectInAllViewsAsync(cluster.Nodes[0], "healthy");

        await CheckLaggingNodeAsync(cluster);
        await CheckOneWayPartitionAsync(cluster);

        await cluster.Nodes[1].KillAsync();
        await cluster.Nodes[2].KillAsync();
        await ExpectInAllViewsAsync(cluster.Nodes[0], "unavailable", "leader", "node-down", "node-down", "node-waiting");
        (await RunAsync(cluster.Nodes[0], "status")).ExitCode.Should().Be(3);
    }

    // The follower misses the writes. Then its link carries a status call in time, but not the entries or the heartbeats behind them.
    private async Task CheckLaggingNodeAsync(ProxiedCluster cluster)
    {
        var leader = await FindLeaderAsync(cluster);
        var follower = cluster.Nodes.First(node => node != leader);
        var proxy = cluster.GetProxy(follower);
        proxy.ShouldDropRequests = true;
        await WriteEntriesAsync(leader, LagEntries);
        (proxy.BytesPerSecond, proxy.ShouldDropRequests) = (2_000, false);
        proxy.BreakConnections();
        await ExpectInAllViewsAsync(leader, "degraded", "lag", "node-redundancy", "node-waiting");
        await Eventually.ResultAsync(() => ReadMetricsAsync(follower), metrics => OwnLagRegex().IsMatch(metrics));

        proxy.Heal();
        await ExpectInAllViewsAsync(leader, "healthy");
    }

    // Nobody can connect to the leader, but its own connections work. It must hand over to one of the others.
    private async Task CheckOneWayPartitionAsync(ProxiedCluster cluster)
    {
        var oldLeader = await FindLeaderAsync(cluster);
        var follower = cluster.Nodes.First(node => node != oldLeader);
        cluster.GetProxy(oldLeader).ShouldDropRequests = true;
        await ExpectInAllViewsAsync(follower, "degraded", "node-down", "node-redundancy");
        await ProcessCluster.EnrollWorkerViaAsync(follower);
        await ExpectInAllViewsAsync(oldLeader, "unavailable", "leader", "node-redundancy", "node-waiting");

        cluster.GetProxy(oldLeader).Heal();
        await ExpectInAllViewsAsync(oldLeader, "healthy");
    }

    // Each view is read until it has caught up, because the page and the metrics show the last survey of the nodes.
    private async Task ExpectInAllViewsAsync(DriverProcess node, string verdict, params string[] checks)
    {
        var expected = $"{verdict}: {string.Join(' ', checks)}";
        await Eventually.ResultAsync(async () => DescribeMetrics(await ReadMetricsAsync(node)), view => view == expected);
        await Eventually.ResultAsync(async () => Describe((await ReadPageAsync(node)).GetProperty("health"), "status"), view => view == expected);

        // If the node does not answer in time, the command prints only an error.
        await Eventually.ResultAsync(() => RunAsync(node, "status"), run => run.Output.Length > 0 && Describe(JsonElement.Parse(run.Output), "health") == expected);
        await Eventually.ResultAsync(
            () => RunAsync(node, "doctor"),
            run => run.ExitCode == (verdict == "healthy" ? 0 : 7) && Describe(verdict, GetChecks(JsonElement.Parse(run.Output))) == expected);
    }

    private static string Describe(JsonElement report, string verdictProperty) => Describe(GetString(report, verdictProperty), GetChecks(report));

    private static string Describe(string verdict, IEnumerable<string> checks) =>
        $"{verdict}: {string.Join(' ', checks.Where(ComparedChecks.Contains).Order(StringComparer.Ordinal))}";

    private static string DescribeMetrics(string metrics) => Describe(
        VerdictRegex().Match(metrics).Groups[1].Value,
        ViolationRegex().Matches(metrics).SelectMany(match => Enumerable.Repeat(match.Groups[1].Value, match.Groups[2].Value[0] - '0')));

    private static IEnumerable<string> GetChecks(JsonElement report) => report.GetProperty("findings").EnumerateArray().Select(finding => GetString(finding, "check"));

    private static string GetString(JsonElement element, string name) => element.GetProperty(name).GetString()!;

    private static Task<CliRun> RunAsync(DriverProcess node, string command) =>
        InProcessCli.RunAsync(command, "-o", "json", "--address", node.Addresses.Grpc, "--timeout", "4s");

    private static async Task<DriverProcess> FindLeaderAsync(ProxiedCluster cluster)
    {
        var status = await Eventually.ResultAsync(
            () => cluster.Nodes[0].ClusterClient.GetClusterStatusAsync(new GetClusterStatusRequest()).ResponseAsync, response => response.LeaderNodeId != 0);
        return cluster.Nodes.Single(node => node.NodeId == status.LeaderNodeId);
    }

    // One call at a time, because concurrent writes would share an entry.
    private static async Task WriteEntriesAsync(DriverProcess node, int count)
    {
        for (var i = 0; i < count; i++)
        {
            var request = new RegisterWorkerRequest { GrpcAddress = "127.0.0.1:6201", RaftAddress = "127.0.0.1:7201" };
            await Eventually.ResultAsync(() => node.Client.RegisterWorkerAsync(request).ResponseAsync, response => response.WorkerId.Length > 0);
        }

        await ProcessCluster.EnrollWorkerViaAsync(node);
    }

    private Task<string> ReadMetricsAsync(DriverProcess node) => http.GetStringAsync(new Uri($"http://{node.Addresses.Http}/metrics"));

    private async Task<JsonElement> ReadPageAsync(DriverProcess node)
    {
        using var feed = new StreamReader(await http.GetStreamAsync(new Uri($"http://{node.Addresses.Http}/ui/api/feed")));
        return JsonElement.Parse((await feed.ReadLineAsync())!["data: ".Length..]);
    }

    [GeneratedRegex("""^vectron_pd_health\{.*status="(\w+)".*\} 1""", RegexOptions.Multiline)]
    private static partial Regex VerdictRegex();

    [GeneratedRegex("""^vectron_pd_violations\{.*check="([\w-]+)".*\} ([1-9])""", RegexOptions.Multiline)]
    private static partial Regex ViolationRegex();

    [GeneratedRegex("""^vectron_pd_node_violations\{.*check="lag".*\} 1""", RegexOptions.Multiline)]
    private static partial Regex OwnLagRegex();
}
