using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Server.Tests.Rpc;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Diagnostics;

[Collection(NonParallelCollection.Name)]
public sealed class SizeMetricsTests : ServiceFixture
{
    private const string OddName = "a\"} 1\\";
    private const string EscapedOddName = "a\\\"} 1\\\\";

    [Fact]
    [Trait("Category", "Long")]
    public async Task Series_AreThoseOfTheTenLargestCollections_AlsoAfterTheseChange()
    {
        await AddWorkersAsync(1);
        string[] names = [OddName, .. Enumerable.Range(1, 11).Select(number => $"c{number}")];
        foreach (var name in names)
        {
            await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = name, Dimension = 4 });
        }

        (await ScrapeAsync()).Should().NotContainMatch("vectron_pd_collection_*").And.NotContainMatch("*disk_usage*");

        await ReportAsync(name => Array.IndexOf(names, name));
        var lines = await ScrapeUntilAsync("collection=\"c11\"} 176");
        lines.Where(IsVectorSeries).Should().HaveCount(10).And.NotContainMatch("*\"c1\"*");
        lines.Should().ContainMatch("vectron_pd_collection_vectors{*collection=\"c11\"} 176")
            .And.ContainMatch("vectron_pd_collection_size_bytes{*collection=\"c11\"} 2816")
            .And.ContainMatch("vectron_pd_worker_disk_usage_max* 0.25");

        await ReportAsync(name => 1_000 * (names.Length - Array.IndexOf(names, name)));
        lines = await ScrapeUntilAsync($"collection=\"{EscapedOddName}\"}} 192000");
        lines.Where(IsVectorSeries).Should().HaveCount(10).And.NotContainMatch("*\"c11\"*");
    }

    [Fact]
    public async Task Pool_HasTheCountsOfItsReplicas_AlsoWithoutATotal()
    {
        await AddWorkersAsync(1);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });

        await ReportAsync(_ => 500);

        (await ScrapeUntilAsync("pool=\"default\"} 8000")).Should().ContainMatch("vectron_pd_vectors{*} 8000")
            .And.ContainMatch("vectron_pd_pool_size_bytes{*pool=\"default\"} 128000");
    }

    [Fact]
    public async Task CollectionWithoutAMajority_HasASeriesForTheAlert_UntilItRecovers()
    {
        await AddWorkersAsync(1);
        await Client.CreateCollectionAsync(new CreateCollectionRequest { Name = "docs", Dimension = 4 });
        await ReportLeadershipAsync(1);
        var healthy = Replication.Current;

        Replication.Restore(
            healthy with { Workers = healthy.Workers.SetItem(1, healthy.Workers[1] with { Healthy = false }) });
        (await ScrapeUntilAsync("check=\"shards-no-majority\",collection=\"docs\"} 1")).Should()
            .ContainMatch("vectron_pd_affected_collection{*shards-no-majority*");

        Replication.Restore(Replication.Current with { Workers = healthy.Workers });
        await Eventually.ResultAsync(
            ScrapeAsync, lines => !lines.Any(line => line.Contains("majority\",collection", StringComparison.Ordinal)));
    }

    private static bool IsVectorSeries(string line) =>
        line.StartsWith("vectron_pd_collection_vectors", StringComparison.Ordinal);

    private async Task ReportAsync(Func<string, long> countVectorsPerShard)
    {
        var metrics = Replication.Current.Shards.Values.Select(
            shard => new ShardMetrics { ShardId = shard.Id, VectorCount = countVectorsPerShard(shard.Collection) });
        await Client.HeartbeatAsync(new() { WorkerId = "1", DiskUsagePercent = 25, ShardMetrics = { metrics } });
    }

    // The exporter repeats its last answer for a moment.
    private async Task<string[]> ScrapeUntilAsync(string text)
    {
        string[] lines = [];
        await Eventually.TrueAsync(
            async () => (lines = await ScrapeAsync()).Any(line => line.Contains(text, StringComparison.Ordinal)),
            () => $"the metrics should have {text}");
        return lines;
    }

    private async Task<string[]> ScrapeAsync()
    {
        using var http = new HttpClient();
        return (await http.GetStringAsync(new Uri(Server.Http, "/metrics"))).Split('\n');
    }
}
