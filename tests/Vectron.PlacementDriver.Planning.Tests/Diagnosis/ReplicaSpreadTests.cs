using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <summary>
/// Tests what happens when a shard has too many replicas in one zone or rack. A string such as "a a b" lists the zone
/// of each worker; "a/1" means rack 1 in zone a.
/// </summary>
public sealed class ReplicaSpreadTests
{
    [Fact]
    [Trait("Category", "Long")]
    public void ZoneSpread_WhenARecoveredZoneHasOnlyFormerMembers_IsReportedUntilANewWorkerJoins()
    {
        var fleet = new Fleet("a b c a b").CreateCollection();
        fleet.StopWorkers(3);
        fleet.RunMinutes(10);

        // The outlook counts workers: "1 is down" means that one worker is down.
        fleet.State.GetFinding("zone-spread")!.Outlook.Should().Contain("1 is down");

        fleet.StartWorkers(3);
        fleet.RunMinutes(10);

        var finding = fleet.State.GetFinding("zone-spread")!;
        finding.Problem.Should().Be("8 shards (1, 2, 3, 4, 5 and 3 more) have too many replicas in one zone and would stop if that zone failed");
        finding.Outlook.Should().Be("Shard 1 is waiting. No eligible worker: 3 already hold it, "
            + "1 is a former member without 'rejoin' (change 16), 1 is too close to other replicas.");

        fleet.AddWorkers("c").RunMinutes(20);

        fleet.Shards.Should().OnlyContain(shard => fleet.CountZones(shard) == 3);
        fleet.State.GetFinding("zone-spread").Should().BeNull();
        fleet.Cluster.ShouldBeHealthy(fleet.Workers);
    }

    [Fact]
    public void NewZone_GetsOneReplicaOfEachShardEvenIfTheLoadBecomesUnbalanced()
    {
        var fleet = new Fleet("a a a b b b").CreateCollection();
        fleet.State.GetFinding("zone-spread").Should().BeNull("no better spread is possible with two zones");

        fleet.AddWorkers("c").RunMinutes(20);

        fleet.Cluster.Worker(7).Shards.Should().HaveCount(8);
        fleet.State.GetFinding("zone-layout")!.Problem.Should().StartWith("zone 'c' has only worker 7, but zone 'a' has 3 workers");
    }

    [Theory]
    [InlineData("a a a b b b", "/")]
    [InlineData("a/1 a/1 a/1 a/2 a/2 a/2", "a")]
    [Trait("Category", "Long")]
    public void WorkerWithoutAZoneOrRack_IsNotUsedToImproveTheSpread(string locations, string incompleteLocation)
    {
        var fleet = new Fleet(locations).CreateCollection();

        fleet.AddWorkers(incompleteLocation).RunMinutes(20);

        fleet.Cluster.Worker(7).Shards.Should().HaveCount(3, "the new worker gets only the replicas that load balancing gives it");
        (fleet.State.GetFinding("zone-layout")?.Problem).Should().Be(incompleteLocation == "/" ? "worker 7 reports no zone, but other workers do" : null);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void ReplicasInOneRack_WhenRacksAreAdded_AreSpreadAcrossTheRacks()
    {
        var fleet = new Fleet("a/1 a/1 a/1 a/1 a/1 a/1").CreateCollection();

        fleet.AddWorkers("a/2 a/3");
        fleet.State.GetFinding("rack-spread")!.Should().BeEquivalentTo(new { Count = 8, Outlook = "The moves are about to start, unless the driver has only just elected its leader." });
        fleet.RunMinutes(30);

        fleet.Shards.Should().OnlyContain(shard => shard.Replicas.Contains(7ul) && shard.Replicas.Contains(8ul));
        fleet.State.GetFinding("rack-spread").Should().BeNull();
    }

    [Fact]
    public void ZoneThatTheRulesExclude_CausesNoMoves()
    {
        var fleet = new Fleet("a a b b").CreateCollection();
        fleet.ApplyAndGetWarnings(new SetCollectionPlacement("docs", 3, new CollectionPlacement([], [], ["c"]), Forced: false));

        fleet.AddWorkers("c");

        fleet.State.GetFinding("zone-spread").Should().BeNull();
        MovePlanner.PlanAll(fleet.State).Should().BeEmpty();
    }

    [Fact]
    public void ShardWhoseNewReplicaMightBeEmpty_IsReportedAndNotMoved()
    {
        var fleet = new Fleet("a a b b").CreateCollection();
        fleet.Cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        fleet.RunMinutes(10);

        fleet.AddWorkers("c").RunMinutes(5);

        fleet.Workers.AddedReplicaCount.Should().Be(0);
        fleet.State.GetFinding("zone-spread")!.Outlook.Should().Contain("a new replica of shard 1 might be empty");
    }

    [Fact]
    public void ZoneSpreadFinding_WhenMovesAreBlocked_ExplainsTheReason()
    {
        var fleet = new Fleet("a a b b").CreateCollection();
        fleet.Cluster.Apply(new PauseScheduling(SchedulingKind.Rebalance, ""));

        fleet.AddWorkers("c").RunMinutes(1);

        fleet.Workers.AddedReplicaCount.Should().Be(0);
        fleet.State.GetFinding("zone-spread")!.Outlook
            .Should().Be("No move starts because an operator has paused rebalance.");
    }
}
