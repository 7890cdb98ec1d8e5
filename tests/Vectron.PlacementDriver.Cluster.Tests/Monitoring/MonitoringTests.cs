using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Testing;
using Vectron.PlacementDriver.Testing.Processes;

namespace Vectron.PlacementDriver.Cluster.Tests.Monitoring;

/// <summary>The shipped dashboard and alerts use only metrics that real nodes export.</summary>
public sealed class MonitoringTests
{
    private const int SnapshotInterval = 100;

    [Fact]
    [Trait("Category", "Long")]
    public async Task DashboardAlertsAndManual_MatchTheMetricsThatNodesExport()
    {
        await using var cluster = await ProcessCluster.StartAsync(3, "-snapshot-interval", $"{SnapshotInterval}");
        await GenerateLoadAsync(cluster);
        var exported = await ScrapeAsync(cluster);

        MonitoringFiles.ReadDashboardQueries().Should().HaveCountGreaterThan(40);
        MonitoringFiles.ReadAlertQueries().Should().HaveCountGreaterThan(15);
        MonitoringFiles.ReadDashboardQueries().Concat(MonitoringFiles.ReadAlertQueries())
            .SelectMany(query => query.FindMissingMetrics(exported)).Should().BeEmpty();

        var driverMetrics = exported.HelpByFamily.Where(family => family.Key.StartsWith("vectron_pd_", StringComparison.Ordinal)).ToList();
        driverMetrics.Where(family => family.Value.Length < 8).Should().BeEmpty("every metric needs a help text");
        var page = MonitoringFiles.MetricsPageText;
        driverMetrics.Select(family => family.Key).Where(name => !page.Contains($"`{name}`", StringComparison.Ordinal))
            .Should().BeEmpty("docs/reference/metrics.md lists every metric");
        exported.HelpByFamily.Keys.Should().NotContain(name => name.StartsWith("entries_", StringComparison.Ordinal), "DotNext's metrics are not exported");
    }

    [Fact]
    public void EveryAlert_IsCoveredByAPromtoolTest()
    {
        var alertTests = File.ReadAllText(Path.Combine(MonitoringFiles.Folder, "alerts.test.yml"));

        File.ReadLines(Path.Combine(MonitoringFiles.Folder, "alerts.yml"))
            .Select(line => line.Split("- alert: "))
            .Where(parts => parts.Length == 2 && !alertTests.Contains($"\n        alertname: {parts[1]}\n", StringComparison.Ordinal))
            .Select(parts => parts[1])
            .Should().BeEmpty("alerts.test.yml must test when each alert fires");
    }

    [SkippableFact]
    public async Task AlertsAndDashboard_PassPromtoolValidation()
    {
        Skip.If(Promtool.Path is null, "promtool is not installed (it is in the Debian package 'prometheus')");
        var folder = Directory.CreateTempSubdirectory("vectron-promtool-").FullName;
        try
        {
            var recordingRules = MonitoringFiles.ReadDashboardQueries()
                .Select((query, i) => $"  - {{record: panel_{i}, expr: {System.Text.Json.JsonSerializer.Serialize(query.ExpandedExpression)}}}");
            await File.WriteAllTextAsync(
                Path.Combine(folder, "panels.yml"), $"groups:\n- name: panels\n  rules:\n{string.Join('\n', recordingRules)}\n");

            foreach (var (workingDirectory, arguments) in new (string, string[])[]
            {
                (folder, ["check", "rules", "panels.yml"]),
                (MonitoringFiles.Folder, ["check", "rules", "alerts.yml"]),
                (MonitoringFiles.Folder, ["check", "config", "prometheus.yml"]),
            })
            {
                var (exitCode, output) = await Promtool.RunAsync(workingDirectory, arguments);
                exitCode.Should().Be(0, $"{string.Join(' ', arguments)} printed:\n{output}");
            }
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    [SkippableFact]
    [Trait("Category", "Long")]
    public async Task Alerts_FireAsTheirPromtoolTestsExpect()
    {
        Skip.If(Promtool.Path is null, "promtool is not installed (it is in the Debian package 'prometheus')");

        var (exitCode, output) = await Promtool.RunAsync(MonitoringFiles.Folder, ["test", "rules", "alerts.test.yml"]);

        exitCode.Should().Be(0, output);
    }

    // Sends both write and read requests to every node, so that every metric gets a value.
    private static async Task GenerateLoadAsync(ProcessCluster cluster)
    {
        await cluster.EnrollWorkerAsync();
        await cluster.Nodes[1].Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        foreach (var node in cluster.Nodes)
        {
            await ProcessCluster.WriteUntilIndexAsync(node, SnapshotInterval + 10);
            await node.Client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1" });
            await node.Client.GetCollectionStatusAsync(new GetCollectionStatusRequest { Name = "docs" });
        }

        // A pool's disks have metrics only if its workers measure them.
        var client = cluster.Nodes[0].Client;
        await client.RegisterWorkerAsync(new RegisterWorkerRequest
        {
            GrpcAddress = "127.0.0.1:6201",
            RaftAddress = "127.0.0.1:7201",
            DiskBytes = 1L << 36,
        });
        await client.HeartbeatAsync(new HeartbeatRequest { WorkerId = "1", CpuUsagePercent = 7, DiskUsagePercent = 9 });
    }

    private static async Task<ExportedMetrics> ScrapeAsync(ProcessCluster cluster)
    {
        using var http = new HttpClient();
        var exported = new ExportedMetrics();
        await Eventually.TrueAsync(
            async () =>
            {
                foreach (var node in cluster.Nodes)
                {
                    exported.Add(await http.GetStringAsync(new Uri($"http://{node.Addresses.Http}/metrics")));
                }

                // Only a leader exports the peer gauges, so a scrape during an election lacks them.
                return exported.HelpByFamily.ContainsKey("vectron_pd_snapshot_duration_seconds")
                    && exported.GetLabelNames("vectron_pd_peer_reachable") is not null
                    && exported.GetLabelNames("vectron_pd_peer_lag") is not null;
            },
            () => "a snapshot should be written, and a leader should export its peer gauges");
        return exported;
    }
}
