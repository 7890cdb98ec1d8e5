using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Tests.Moves;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Tests.Health;

/// <summary>Tests shards that have too many replicas in one zone or rack.</summary>
public sealed class SpreadTests
{
    [Fact]
    public void ZoneThatReturnsWithOnlyFormerMembers_IsReportedUntilNewWorkersFixTheSpread()
    {
        var fleet = new Fleet("a b c a b").Create();
        fleet.Stop(3);
        fleet.Run(10);
        fleet.State.FindingOf("zone-spread")!.Outlook.Should().Contain("1 is down");

        fleet.Start(3);
        fleet.Run(10);

        var finding = fleet.State.FindingOf("zone-spread")!;
        finding.Problem.Should().Be("8 shards (1, 2, 3, 4, 5 and 3 more) have too many replicas in one zone and would stop if that zone failed");
        finding.Outlook.Should().Be("Shard 1 waits. No eligible worker: 3 already hold it, 1 is a former member, 1 is too close to other replicas.");

        fleet.Add("c").Run(20);

        fleet.Shards.Should().OnlyContain(shard => fleet.CountZones(shard) == 3);
        fleet.State.FindingOf("zone-spread").Should().BeNull();
        fleet.Cluster.ShouldBeHealthy(fleet.Workers);
    }

    [Fact]
    public void NewZone_GetsOneReplicaOfEachShard_EvenIfThatIsUnbalanced()
    {
        var fleet = new Fleet("a a a b b b").Create();
        fleet.State.FindingOf("zone-spread").Should().BeNull("no better spread is possible with two zones");

        fleet.Add("c").Run(20);

        fleet.Cluster.Worker(7).Shards.Should().HaveCount(8);
        fleet.State.FindingOf("zone-layout")!.Problem.Should().StartWith("zone 'c' has only worker 7, but zone 'a' has 3 workers");
    }

    [Theory]
    [InlineData("a a a b b b", "/")]
    [InlineData("a/1 a/1 a/1 a/2 a/2 a/2", "a")]
    public void WorkerWithoutAZoneOrRack_IsNotUsedToImproveTheSpread(string locations, string incompleteLocation)
    {
        var fleet = new Fleet(locations).Create();

        fleet.Add(incompleteLocation).Run(20);

        fleet.Cluster.Worker(7).Shards.Should().HaveCount(3, "it gets only its share");
        (fleet.State.FindingOf("zone-layout")?.Problem).Should().Be(incompleteLocation == "/" ? "worker 7 reports no zone, but other workers do" : null);
    }

    [Fact]
    public void NewRacks_ReceiveReplicasThatSharedARack()
    {
        var fleet = new Fleet("a/1 a/1 a/1 a/1 a/1 a/1").Create();

        fleet.Add("a/2 a/3");
        fleet.State.FindingOf("rack-spread")!.Should().BeEquivalentTo(new { Count = 8, Outlook = "The moves are about to start." });
        fleet.Run(30);

        fleet.Shards.Should().OnlyContain(shard => shard.Replicas.Contains(7ul) && shard.Replicas.Contains(8ul));
        fleet.State.FindingOf("rack-spread").Should().BeNull();
    }

    [Fact]
    public void ZoneThatTheRulesExclude_CausesNoMoves()
    {
        var fleet = new Fleet("a a b b").Create();
        fleet.Change(new SetCollectionPlacement("docs", 3, new CollectionPlacement([], [], ["c"]), Forced: false));

        fleet.Add("c");

        fleet.State.FindingOf("zone-spread").Should().BeNull();
        MovePlanner.PlanAll(fleet.State).Should().BeEmpty();
    }

    [Fact]
    public void ShardWhoseNewReplicaMightBeEmpty_IsReportedAndNotMoved()
    {
        var fleet = new Fleet("a a b b").Create();
        fleet.Cluster.Do(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        fleet.Run(10);

        fleet.Add("c").Run(5);

        fleet.Workers.Added.Should().Be(0);
        fleet.State.FindingOf("zone-spread")!.Outlook.Should().Contain("a new replica of shard 1 might be empty");
    }

    [Theory]
    [InlineData(FeatureLevels.PlacementFixes - 1, "Shard 1 waits. This kind of move cannot start until all driver nodes are upgraded.")]
    [InlineData(FeatureLevels.PlacementFixes, "No move starts while an operator has paused rebalance.")]
    public void MovesThatMayNotStart_AreExplained(int level, string outlook)
    {
        var fleet = new Fleet("a a b b", level).Create();
        fleet.Cluster.Do(new PauseScheduling(SchedulingKind.Rebalance, ""));

        fleet.Add("c").Run(1);

        fleet.Workers.Added.Should().Be(0);
        fleet.State.FindingOf("zone-spread")!.Outlook.Should().Be(outlook);
    }
}
