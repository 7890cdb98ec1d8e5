using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Cluster.Tests;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests;

/// <summary>
/// All views of a damaged cluster must show the same health. The expected values are derived only from the damage that
/// the test causes.
/// </summary>
public sealed partial class HealthAgreementTests : IAsyncLifetime, IDisposable
{
    private const ulong DeadWorkerId = 6;

    private readonly HttpClient http = new();
    private HeartbeatScene scene = null!;

    // For each shard: its status, and how many of its three replicas are both live and complete.
    private Dictionary<ulong, (string Status, int Counted)> expected = [];
    private ulong[] leaderlessShardIds = [];
    private ulong lastCopyShardId;
    private ulong noMajorityShardId;

    private ulong[] DamagedShardIds => [.. expected.Keys.Where(id => expected[id].Status != "full").Order()];

    private Dictionary<string, int> ShardCounts => ((string[])["full", "reduced", "no majority", "none"])
        .ToDictionary(status => status, status => expected.Values.Count(shard => shard.Status == status));

    public async Task InitializeAsync() => scene = await HeartbeatScene.StartAsync("", "", "", "", "", "");

    public async Task DisposeAsync() => await scene.DisposeAsync();

    public void Dispose() => http.Dispose();

    [Fact]
    public async Task AllViews_OfADeadWorkerAStoppedReplicaAndAnIncompleteCopy_Agree()
    {
        await DamageAsync();

        var findings = await CheckDoctorAsync();
        await CheckStatusAsync(findings);
        await CheckListsAsync();
        await CheckExplainAsync();
        await CheckPageAsync(findings);
        await CheckMetricsAsync();
        await Eventually.TrueAsync(
            () => Task.FromResult(scene.Log.Contains("is \\\"down\\\"", StringComparison.Ordinal) && scene.Log.Contains("worker-6:9190", StringComparison.Ordinal)),
            () => scene.Log);
    }

    private static string Text(JsonElement element, string name) => element.GetProperty(name).GetString()!;

    private static ulong[] Ids(JsonElement element, string name) => [.. element.GetProperty(name).EnumerateArray().Select(id => id.GetUInt64())];

    private async Task DamageAsync()
    {
        await scene.KillAsync(DeadWorkerId);
        var shards = (await scene.PictureAsync()).Shards.Values.ToArray();
        var shardsOnDeadWorker = shards.Where(shard => shard.Replicas.Contains(DeadWorkerId)).ToArray();
        var otherShard = shards.Except(shardsOnDeadWorker).First();
        (lastCopyShardId, noMajorityShardId) = (shardsOnDeadWorker[0].ShardId, shardsOnDeadWorker[1].ShardId);
        leaderlessShardIds = [.. shardsOnDeadWorker.Where(shard => shard.Replicas[0] == DeadWorkerId).Select(shard => shard.ShardId)];

        scene.Stopped.Add((otherShard.Replicas[^1], otherShard.ShardId));
        scene.Stopped.Add((shardsOnDeadWorker[1].Replicas.Last(id => id != DeadWorkerId), noMajorityShardId));
        await scene.BeatAsync();
        await scene.Client.Admin.MarkCopiesAsync(new MarkCopiesRequest { WorkerId = $"{shardsOnDeadWorker[0].Replicas.Last(id => id != DeadWorkerId)}", ShardIds = { lastCopyShardId } });

        expected = shards.ToDictionary(shard => shard.ShardId, shard => shardsOnDeadWorker.Contains(shard) || shard == otherShard ? ("reduced", 2) : ("full", 3));
        (expected[lastCopyShardId], expected[noMajorityShardId]) = (("reduced", 1), ("no majority", 1));
    }

    private async Task<JsonElement[]> CheckDoctorAsync()
    {
        (await scene.RunAsync("doctor")).ExitCode.Should().Be(7);

        // Only doctor reports on the driver's own node and machine.
        JsonElement[] findings = [.. (await scene.JsonAsync("doctor")).GetProperty("findings").EnumerateArray()
            .Where(item => Text(item, "check") is not ("node-redundancy" or "disk" or "disk-slow"))];
        Ids(Single("shards-under-replicated"), "shardIds").Should().Equal(DamagedShardIds);
        Ids(Single("shards-no-majority"), "shardIds").Should().Equal(noMajorityShardId);
        Ids(Single("last-copy"), "shardIds").Should().Equal(lastCopyShardId, noMajorityShardId);
        Ids(Single("copies-marked"), "shardIds").Should().Equal(lastCopyShardId);
        Ids(Single("worker-down"), "workerIds").Should().Equal(DeadWorkerId);
        Text(Single("worker-down"), "what").Should().Contain("is down");
        return findings;

        JsonElement Single(string check) => findings.Single(finding => Text(finding, "check") == check);
    }

    private async Task CheckStatusAsync(JsonElement[] findings)
    {
        var status = await scene.JsonAsync("status");

        Text(status, "health").Should().Be("degraded");
        status.GetProperty("underReplicatedShards").GetInt32().Should().Be(DamagedShardIds.Length);
        status.GetProperty("leaderlessShards").GetInt32().Should().Be(leaderlessShardIds.Length);
        status.GetProperty("shardHealth").EnumerateArray().ToDictionary(item => Text(item, "status"), item => item.GetProperty("count").GetInt32())
            .Should().Equal(ShardCounts);
        status.GetProperty("findings").EnumerateArray().Select(finding => Describe(finding, "what"))
            .Should().Equal(findings.Select(finding => Describe(finding, "what")));
        (await scene.RunAsync("status")).Output.Should().Contain("6 (5 up, 1 down)").And.Contain($"{DamagedShardIds.Length} with too few replicas");
    }

    private async Task CheckListsAsync()
    {
        (await scene.JsonAsync("shards")).GetProperty("shards").EnumerateArray()
            .ToDictionary(shard => shard.GetProperty("shardId").GetUInt64(), shard => Text(shard, "health"))
            .Should().Equal(expected.ToDictionary(shard => shard.Key, shard => shard.Value.Status));
        var problems = (await scene.JsonAsync("shards", "--problems")).GetProperty("shards").EnumerateArray()
            .ToDictionary(shard => shard.GetProperty("shardId").GetUInt64(), shard => Text(shard, "problem"));
        problems.Keys.Should().Equal(DamagedShardIds);
        problems.Should().OnlyContain(shard => shard.Value.Contains($"{expected[shard.Key].Counted} of 3 replicas"));
        problems[lastCopyShardId].Should().Contain("only one complete copy").And.Contain("incomplete copy");

        (await scene.JsonAsync("workers")).GetProperty("workers").EnumerateArray().Select(worker => Text(worker, "health"))
            .Should().Equal("up", "up", "up", "up", "up", "down");
        var docs = (await scene.JsonAsync("collections")).GetProperty("collections")[0];
        (docs.GetProperty("underReplicatedShards").GetInt32(), docs.GetProperty("ledShards").GetInt32())
            .Should().Be((DamagedShardIds.Length, expected.Count - leaderlessShardIds.Length));
    }

    private async Task CheckExplainAsync()
    {
        foreach (var (id, shard) in expected)
        {
            (await scene.RunAsync("explain", $"{id}")).Output.Split('\n')[0].Should().Contain($"{shard.Counted} of 3 replicas", "of shard {0}", id);
        }
    }

    private async Task CheckPageAsync(JsonElement[] findings)
    {
        using var feed = new StreamReader(await http.GetStreamAsync(new Uri(scene.Http, "/ui/api/feed")));
        var page = JsonElement.Parse((await feed.ReadLineAsync())!["data: ".Length..]);
        var health = page.GetProperty("health");

        health.GetProperty("shards").EnumerateObject().ToDictionary(item => item.Name, item => item.Value.GetInt32()).Should().Equal(ShardCounts);
        health.GetProperty("findings").EnumerateArray().Select(finding => Describe(finding, "problem"))
            .Should().Equal(findings.Select(finding => Describe(finding, "what")));
        page.GetProperty("shards").EnumerateArray().Select(shard => Text(shard, "h")).Should().Equal(expected.Values.Select(shard => shard.Status));
        page.GetProperty("workers").EnumerateArray().Select(worker => Text(worker, "health")).Should().Equal("up", "up", "up", "up", "up", "down");

        var details = JsonElement.Parse(await http.GetStringAsync(new Uri(scene.Http, $"/ui/api/shards/{lastCopyShardId}")));
        Text(details, "summary").Should().Be("Serving with reduced redundancy: 1 of 3 replicas.");
        details.GetProperty("replicas").EnumerateArray().Select(replica => $"{Text(replica, "health")} {Text(replica, "copy")}")
            .Should().BeEquivalentTo("live complete", "live incomplete", "dead complete");
    }

    private async Task CheckMetricsAsync()
    {
        var lines = (await http.GetStringAsync(new Uri(scene.Http, "/metrics"))).Split('\n');

        ShardCounts.Keys.ToDictionary(status => status, status => Value("shards_redundancy", $"level=\"{status.Replace(' ', '_')}\"")).Should().Equal(ShardCounts);
        Value("shards_under_replicated").Should().Be(DamagedShardIds.Length);
        Value("shards_without_leader").Should().Be(leaderlessShardIds.Length);
        Value("degraded").Should().Be(1);
        (Value("workers_health", "status=\"up\""), Value("workers_health", "status=\"down\"")).Should().Be((5, 1));
        Value("violations", "check=\"shards-under-replicated\",severity=\"warning\"").Should().Be(DamagedShardIds.Length);
        Value("violations", "check=\"last-copy\",severity=\"error\"").Should().Be(2);
        Value("violations", "check=\"frozen\",severity=\"error\"").Should().Be(0);

        int Value(string name, string labels = "") => int.Parse(
            lines.Single(line => line.StartsWith($"vectron_pd_{name}{{", StringComparison.Ordinal) && line.Contains(labels, StringComparison.Ordinal)).Split(' ')[1],
            CultureInfo.InvariantCulture);
    }

    // Leaves out the age, because the cluster's clock may advance between two views.
    private static string Describe(JsonElement finding, string text) => $"{Text(finding, "severity")}: {Age().Replace(Text(finding, text), "")}";

    [GeneratedRegex("(?<=no heartbeat for ).*(?= and holds)")]
    private static partial Regex Age();
}
