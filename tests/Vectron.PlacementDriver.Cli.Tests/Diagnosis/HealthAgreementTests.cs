using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Cli.Tests.Fixtures;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

/// <summary>
/// The CLI, the status page and the metrics must report the same health for a damaged cluster. The expected values are
/// derived only from the faults that the test injects.
/// </summary>
public sealed partial class HealthAgreementTests : IAsyncLifetime, IDisposable
{
    private const ulong DeadWorkerId = 6;

    private readonly HttpClient http = new();
    private HeartbeatFixture fixture = null!;

    // For each shard: its status, and how many of its three replicas are both live and complete.
    private Dictionary<ulong, (string Status, int HealthyReplicas)> expectedByShardId = [];
    private ulong[] leaderlessShardIds = [];
    private ulong lastCopyShardId;
    private ulong noMajorityShardId;

    private ulong[] DamagedShardIds => [.. expectedByShardId.Keys.Where(id => expectedByShardId[id].Status != "full").Order()];

    private Dictionary<string, int> ExpectedShardCountsByStatus => ((string[])["full", "reduced", "no majority", "none"])
        .ToDictionary(status => status, status => expectedByShardId.Values.Count(shard => shard.Status == status));

    public async Task InitializeAsync() => fixture = await HeartbeatFixture.StartProcessAsync("", "", "", "", "", "");

    public async Task DisposeAsync() => await fixture.DisposeAsync();

    public void Dispose() => http.Dispose();

    [Fact]
    [Trait("Category", "Long")]
    public async Task AllViews_WithDeadWorkerStoppedReplicaAndIncompleteCopy_ReportTheSameHealth()
    {
        await InjectFaultsAsync();

        var findings = await CheckDoctorAsync();
        await CheckStatusAsync(findings);
        await CheckListsAsync();
        await CheckExplainAsync();
        await CheckStatusPageAsync(findings);
        await CheckMetricsAsync();
        await Eventually.TrueAsync(
            () => Task.FromResult(fixture.Log.Contains("is \\\"down\\\"", StringComparison.Ordinal) && fixture.Log.Contains("worker-6:9190", StringComparison.Ordinal)),
            () => fixture.Log);
    }

    private static string GetString(JsonElement element, string name) => element.GetProperty(name).GetString()!;

    private static ulong[] GetIds(JsonElement element, string name) => [.. element.GetProperty(name).EnumerateArray().Select(id => id.GetUInt64())];

    // Skips the findings about the test machine's disk and load, which may change between two views.
    private static IEnumerable<JsonElement> GetFindings(JsonElement report) =>
        report.GetProperty("findings").EnumerateArray()
            .Where(finding => GetString(finding, "check") is not ("disk" or "disk-slow" or "node-overloaded"));

    private async Task InjectFaultsAsync()
    {
        await fixture.KillWorkerAsync(DeadWorkerId);
        var shards = (await fixture.GetPictureAsync()).Shards.Values.ToArray();
        var shardsOnDeadWorker = shards.Where(shard => shard.Replicas.Contains(DeadWorkerId)).ToArray();
        var otherShard = shards.Except(shardsOnDeadWorker).First();
        (lastCopyShardId, noMajorityShardId) = (shardsOnDeadWorker[0].ShardId, shardsOnDeadWorker[1].ShardId);
        leaderlessShardIds = [.. shardsOnDeadWorker.Where(shard => shard.Replicas[0] == DeadWorkerId).Select(shard => shard.ShardId)];

        fixture.StoppedReplicas.Add((otherShard.Replicas[^1], otherShard.ShardId));
        fixture.StoppedReplicas.Add((shardsOnDeadWorker[1].Replicas.Last(id => id != DeadWorkerId), noMajorityShardId));
        await fixture.SendHeartbeatsAsync();
        await fixture.Client.Admin.MarkCopiesAsync(new MarkCopiesRequest { WorkerId = $"{shardsOnDeadWorker[0].Replicas.Last(id => id != DeadWorkerId)}", ShardIds = { lastCopyShardId } });

        expectedByShardId = shards.ToDictionary(shard => shard.ShardId, shard => shardsOnDeadWorker.Contains(shard) || shard == otherShard ? ("reduced", 2) : ("full", 3));
        (expectedByShardId[lastCopyShardId], expectedByShardId[noMajorityShardId]) = (("reduced", 1), ("no majority", 1));
    }

    private async Task<JsonElement[]> CheckDoctorAsync()
    {
        (await fixture.RunAsync("doctor")).ExitCode.Should().Be(7);

        JsonElement[] findings = [.. GetFindings(await fixture.RunJsonAsync("doctor"))];
        GetIds(GetFinding("shards-under-replicated"), "shardIds").Should().Equal(DamagedShardIds);
        GetIds(GetFinding("shards-no-majority"), "shardIds").Should().Equal(noMajorityShardId);
        GetIds(GetFinding("last-copy"), "shardIds").Should().Equal(lastCopyShardId, noMajorityShardId);
        GetIds(GetFinding("copies-marked"), "shardIds").Should().Equal(lastCopyShardId);
        GetIds(GetFinding("worker-down"), "workerIds").Should().Equal(DeadWorkerId);
        GetString(GetFinding("worker-down"), "what").Should().Contain("is down");
        return findings;

        JsonElement GetFinding(string check) => findings.Single(finding => GetString(finding, "check") == check);
    }

    private async Task CheckStatusAsync(JsonElement[] findings)
    {
        var status = await fixture.RunJsonAsync("status");

        GetString(status, "health").Should().Be("degraded");
        status.GetProperty("underReplicatedShards").GetInt32().Should().Be(DamagedShardIds.Length);
        status.GetProperty("leaderlessShards").GetInt32().Should().Be(leaderlessShardIds.Length);
        status.GetProperty("shardHealth").EnumerateArray().ToDictionary(item => GetString(item, "status"), item => item.GetProperty("count").GetInt32())
            .Should().Equal(ExpectedShardCountsByStatus);
        GetFindings(status).Select(finding => DescribeFinding(finding, "what"))
            .Should().Equal(findings.Select(finding => DescribeFinding(finding, "what")));
        (await fixture.RunAsync("status")).Output.Should().Contain("6 (5 up, 1 down)").And.Contain($"{DamagedShardIds.Length} with too few replicas");
    }

    private async Task CheckListsAsync()
    {
        (await fixture.RunJsonAsync("shards")).GetProperty("shards").EnumerateArray()
            .ToDictionary(shard => shard.GetProperty("shardId").GetUInt64(), shard => GetString(shard, "health"))
            .Should().Equal(expectedByShardId.ToDictionary(shard => shard.Key, shard => shard.Value.Status));
        var problems = (await fixture.RunJsonAsync("shards", "--problems")).GetProperty("shards").EnumerateArray()
            .ToDictionary(shard => shard.GetProperty("shardId").GetUInt64(), shard => GetString(shard, "problem"));
        problems.Keys.Should().Equal(DamagedShardIds);
        problems.Should().OnlyContain(shard => shard.Value.Contains($"{expectedByShardId[shard.Key].HealthyReplicas} of 3 replicas"));
        problems[lastCopyShardId].Should().Contain("only one complete copy").And.Contain("incomplete copy");

        (await fixture.RunJsonAsync("workers")).GetProperty("workers").EnumerateArray().Select(worker => GetString(worker, "health"))
            .Should().Equal("up", "up", "up", "up", "up", "down");
        var collection = (await fixture.RunJsonAsync("collections")).GetProperty("collections")[0];
        (collection.GetProperty("underReplicatedShards").GetInt32(), collection.GetProperty("ledShards").GetInt32())
            .Should().Be((DamagedShardIds.Length, expectedByShardId.Count - leaderlessShardIds.Length));
    }

    private async Task CheckExplainAsync()
    {
        foreach (var (id, shard) in expectedByShardId)
        {
            (await fixture.RunAsync("explain", $"{id}")).Output.Split('\n')[0].Should().Contain($"{shard.HealthyReplicas} of 3 replicas", "that is the replica count of shard {0}", id);
        }
    }

    private async Task CheckStatusPageAsync(JsonElement[] findings)
    {
        using var feed = new StreamReader(await http.GetStreamAsync(new Uri(fixture.HttpAddress, "/ui/api/feed")));
        var page = JsonElement.Parse((await feed.ReadLineAsync())!["data: ".Length..]);
        var health = page.GetProperty("health");

        health.GetProperty("shards").EnumerateObject().ToDictionary(item => item.Name, item => item.Value.GetInt32()).Should().Equal(ExpectedShardCountsByStatus);
        GetFindings(health).Select(finding => DescribeFinding(finding, "problem"))
            .Should().Equal(findings.Select(finding => DescribeFinding(finding, "what")));
        page.GetProperty("shards").EnumerateArray().Select(shard => GetString(shard, "h")).Should().Equal(expectedByShardId.Values.Select(shard => shard.Status));
        page.GetProperty("workers").EnumerateArray().Select(worker => GetString(worker, "health")).Should().Equal("up", "up", "up", "up", "up", "down");

        var details = JsonElement.Parse(await http.GetStringAsync(new Uri(fixture.HttpAddress, $"/ui/api/shards/{lastCopyShardId}")));
        GetString(details, "summary").Should().Be("Serving with reduced redundancy: 1 of 3 replicas.");
        details.GetProperty("replicas").EnumerateArray().Select(replica => $"{GetString(replica, "health")} {GetString(replica, "copy")}")
            .Should().BeEquivalentTo("live complete", "live incomplete", "dead complete");
    }

    private async Task CheckMetricsAsync()
    {
        var lines = (await http.GetStringAsync(new Uri(fixture.HttpAddress, "/metrics"))).Split('\n');

        ExpectedShardCountsByStatus.Keys.ToDictionary(status => status, status => GetMetricValue("shards_redundancy", $"level=\"{status.Replace(' ', '_')}\"")).Should().Equal(ExpectedShardCountsByStatus);
        GetMetricValue("shards_under_replicated").Should().Be(DamagedShardIds.Length);
        GetMetricValue("shards_without_leader").Should().Be(leaderlessShardIds.Length);
        GetMetricValue("degraded").Should().Be(1);
        (GetMetricValue("workers_health", "status=\"up\""), GetMetricValue("workers_health", "status=\"down\"")).Should().Be((5, 1));
        GetMetricValue("violations", "check=\"shards-under-replicated\",severity=\"warning\"").Should().Be(DamagedShardIds.Length);
        GetMetricValue("violations", "check=\"last-copy\",severity=\"error\"").Should().Be(2);
        GetMetricValue("violations", "check=\"frozen\",severity=\"error\"").Should().Be(0);

        int GetMetricValue(string name, string labels = "") => int.Parse(
            lines.Single(line => line.StartsWith($"vectron_pd_{name}{{", StringComparison.Ordinal) && line.Contains(labels, StringComparison.Ordinal)).Split(' ')[1],
            CultureInfo.InvariantCulture);
    }

    // Omits the times about a silent worker, because the cluster's clock may advance between two views.
    private static string DescribeFinding(JsonElement finding, string messageProperty) => $"{GetString(finding, "severity")}: {AgeRegex().Replace(GetString(finding, messageProperty), "")}";

    [GeneratedRegex("(?<=no heartbeat for ).*(?= and holds)|(?<=counts as down in ).*")]
    private static partial Regex AgeRegex();
}
