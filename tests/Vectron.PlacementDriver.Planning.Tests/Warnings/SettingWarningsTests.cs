using Vectron.PlacementDriver.Planning.Warnings;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Planning.Tests.Warnings;

/// <summary>The cluster has four workers, and one collection of eight shards.</summary>
public sealed class SettingWarningsTests
{
    private readonly Fleet fleet = new Fleet("a a a a", kind: FleetKind.FullSnapshots).CreateCollection();

    [Theory]
    [InlineData("replication_factor", 1, "only one copy")]
    [InlineData("replication_factor", 5, "only 4 workers")]
    [InlineData("unhealthy_after_ms", 5_000, "may count as silent")]
    [InlineData("unhealthy_after_ms", 600_000, "frozen worker, and fail, for 3 min")]
    [InlineData("suspect_after_ms", 3_000, "flap")]
    [InlineData("down_after_ms", 60_000, "only restarts")]
    [InlineData("down_after_ms", 86_400_000, "lack a replica for 24 h")]
    [InlineData("max_workers", 4, "has 4 workers, so new ones are refused")]
    [InlineData("idempotency_kept_ms", 1_000, "twice")]
    [InlineData("idempotency_kept_keys", 10, "twice")]
    [InlineData("history_kept", 1, "for good")]
    [InlineData("max_moves", 1, "take longer")]
    [InlineData("max_moves_per_zone", 1, "take longer")]
    [InlineData("max_moves_per_worker", 64, "overload")]
    [InlineData("max_moves_per_leader", 16, "calls may fail")]
    [InlineData("move_patience_ms", 1_000, "time out")]
    [InlineData("catch_up_wait_ms", 1_000, "too early")]
    [InlineData("catch_up_idle_ms", 1_000, "too early")]
    [InlineData("disk_high_water_milli_percent", 100_000, "almost full")]
    [InlineData("load_tolerance_percent", 5, "make replicas move")]
    [InlineData("max_reshapes", 100, "overload")]
    [InlineData("reshape_patience_ms", 10_000, "abandoned")]
    [InlineData("newcomer_wait_ms", 0, "no spare worker")]
    [InlineData("route_grace_ms", 0, "cached route")]
    [InlineData("route_grace_ms", 600_000, "10 min longer")]
    public void RiskyValue_IsNamedWithItsRisk(string name, long value, string words) =>
        Warn(name, value).Should().ContainSingle().Which.Should().StartWith($"{name}: ").And.Contain(words);

    [Fact]
    public void Defaults_HaveNoWarning()
    {
        var defaults = SettingCatalog.All
            .Select(setting => new SettingChange(setting.Name, From: 1, setting.Read(ClusterSettings.Default)));

        SettingWarnings.Of([.. defaults], fleet.State).Should().BeEmpty();
    }

    [Theory]
    [InlineData("max_collections", 1, true)]
    [InlineData("max_collections", 2, false)]
    [InlineData("max_shards", 15, true)]
    [InlineData("max_shards", 16, false)]
    [InlineData("disk_high_water_milli_percent", 9_500, true)]
    [InlineData("disk_high_water_milli_percent", 90_000, false)]
    public void Limit_WarnsExactlyIfACreationIsThenRefused(string name, long value, bool isRefused)
    {
        foreach (var id in fleet.State.Workers.Keys)
        {
            Report(id, heartbeat => heartbeat with { Load = heartbeat.Load with { DiskMilliPercent = 20_000 } });
        }

        var warnings = Warn(name, value);
        fleet.Cluster.Apply(new UpdateSettings([new SettingValue(name, value)]));

        fleet.Cluster.Apply(new CreateCollection("more", 4, Distance.Cosine)).IsAccepted.Should().Be(!isRefused);
        warnings.Any(warning => warning.Contains("refused", StringComparison.Ordinal)).Should().Be(isRefused);
    }

    [Fact]
    public void LowerDiskMark_NamesTheWorkersAboveIt()
    {
        Report(2, heartbeat => heartbeat with { Load = heartbeat.Load with { DiskMilliPercent = 70_000 } });

        Warn("disk_high_water_milli_percent", 70_000).Should().ContainSingle().Which.Should().Contain("by worker 2,");
    }

    [Fact]
    public void ShorterDownTime_NamesTheWorkersThatItGivesUp()
    {
        fleet.Cluster.Apply(new UpdateSettings([new SettingValue("down_after_ms", 600_000)]));
        fleet.StopWorkers(2);
        fleet.RunMinutes(3);

        Warn("down_after_ms", 120_000).Should().ContainSingle().Which.Should().Contain("worker 2 now count as dead");
        Warn("down_after_ms", 300_000).Should().BeEmpty();
    }

    [Fact]
    public void SplitLimit_CountsTheShardsAboveIt()
    {
        fleet.Workers.ShardLoadProvider = (_, shardId) => new(shardId, Vectors: 1_000 * (long)shardId, 0);
        fleet.RunMinutes(2);

        Warn("split_vectors", 5_000).Should().ContainSingle().Which.Should().Contain("calls for 3 splits");
        Warn("split_vectors", 8_000).Should().BeEmpty();
    }

    private string[] Warn(string name, long value) =>
        [.. SettingWarnings.Of([new SettingChange(name, From: 0, value)], fleet.State)];

    private void Report(ulong workerId, Func<RecordHeartbeat, RecordHeartbeat> change)
    {
        var shardIds = fleet.State.Workers[workerId].Shards;
        var heartbeat = TestCluster.Heartbeat(workerId) with { RunningShards = [.. shardIds] };
        fleet.Cluster.Apply(change(heartbeat)).IsAccepted.Should().BeTrue();
    }
}
