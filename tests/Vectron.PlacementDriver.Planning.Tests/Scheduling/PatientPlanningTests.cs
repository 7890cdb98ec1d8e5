using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Scheduling;

/// <summary>Tests that the planner does not act on a state that may last only a moment.</summary>
public sealed class PatientPlanningTests
{
    [Fact]
    public void ChangedRegion_IsRecordedAndMovesNothingForTheDownTime()
    {
        var fleet = new Fleet("a b a b a b").CreateCollection();

        RestartFirstWorker(fleet, region: "east");
        fleet.Workers.RunFor(55_000);

        fleet.State.MovingShards.Should().BeEmpty();
        fleet.State.History.Entries.Select(entry => entry.Text.ToString())
            .Should().ContainMatch("worker 1 changed its location from region '', zone 'a'* to region 'east'*");
        BalanceExplainer.Explain(fleet.State).Should().StartWith("worker 1 has just changed its location or size");
        fleet.DescribeMoveProgress().Should().Contain("Worker 1 has just changed its location or size");

        fleet.RunMinutes(10);

        fleet.Cluster.Worker(1).Shards.Should().HaveCount(8);
        fleet.State.GetFindingsText("worker-changed").Should().Contain("to region 'east'");
        fleet.State.GetFindingsText("zone-layout").Should().Contain("zone 'east/a' has only worker 1");
    }

    [Fact]
    public void ChangedRegion_DoesNotAttractANewCollectionDuringTheHold()
    {
        var fleet = new Fleet("a b a b a b").CreateCollection();
        RestartFirstWorker(fleet, region: "east");
        fleet.Workers.RunFor(10_000);

        fleet.Cluster.CreateCollection("news");

        fleet.Shards.Count(shard => shard.Collection == "news" && shard.Replicas.Contains(1UL)).Should().Be(4, "six workers share 24 replicas");
    }

    [Fact]
    public void ChangedRegion_CorrectedInTime_MovesNothingAndIsNoLongerReported()
    {
        var fleet = new Fleet("a b a b a b").CreateCollection();
        RestartFirstWorker(fleet, region: "east");
        fleet.Workers.RunFor(30_000);

        RestartFirstWorker(fleet, region: "");
        fleet.RunMinutes(3);

        fleet.Workers.AddedReplicaCount.Should().Be(0);
        fleet.State.GetFindingsText("worker-changed").Should().BeEmpty();
    }

    [Theory]
    [InlineData("a", "east", MoveKind.Repair)]
    [InlineData("a", "east", MoveKind.Drain)]
    [InlineData("b", "", MoveKind.Repair)]
    [InlineData("x", "", MoveKind.Drain)]
    public void ChangedLocation_DoesNotMisleadRepairsAndDrainsDuringTheHold(string zone, string region, MoveKind kind)
    {
        var fleet = new Fleet("a b c a b c a b c").CreateCollection().CreateCollection("news").CreateCollection("mail");
        RestartFirstWorker(fleet, region, zone: zone);
        fleet.Workers.RunFor(10_000);
        var state = MovePlan.CreateHypotheticalState(fleet.State, kind == MoveKind.Drain ? [2] : [], kind == MoveKind.Repair ? [2] : []);

        var moves = MovePlanner.PlanAll(state);

        moves.Should().HaveCount(8).And.OnlyContain(move => move.Kind == kind && (move.TargetId == 5 || move.TargetId == 8));
    }

    [Fact]
    public void ChangedZone_CorrectedAfterTheHold_CancelsTheMovesOfItsNeighboursToo()
    {
        var fleet = new Fleet("a b c a b c").CreateCollection();
        RestartFirstWorker(fleet, region: "", zone: "b");
        fleet.Workers.RunUntil(() => fleet.Shards.Any(shard => shard.Move is { SourceId: not 1 }));

        fleet.Cluster.UnixMs++;
        RestartFirstWorker(fleet, region: "");
        fleet.RunMinutes(3);

        fleet.Workers.AddedReplicaCount.Should().Be(0);
    }

    [Theory]
    [InlineData(16_300, false)]
    [InlineData(65_536, true)]
    public void ChangedSize_HoldsBalancingUnlessItIsOnlyNoise(long mebibytes, bool isChange)
    {
        var fleet = new Fleet("a a a a a a").CreateCollection();

        RestartFirstWorker(fleet, region: "", mebibytes);
        fleet.Workers.RunFor(55_000);

        fleet.State.MovingShards.Should().BeEmpty();
        fleet.State.History.Entries.Any(entry => entry.Text.ToString().Contains("changed its size from 16.0 GiB", StringComparison.Ordinal)).Should().Be(isChange);
        fleet.RunMinutes(3);
        (fleet.Workers.AddedReplicaCount > 0).Should().Be(isChange);
    }

    [Theory]
    [InlineData("drain", "worker 1 is no longer draining")]
    [InlineData("rule", "the rules of collection 'docs' no longer call for this move")]
    [InlineData("factor", "is 3, and its replication factor is 3")]
    public void ChangeUndoneAtOnce_CancelsItsMovesAndBarsNoWorker(string change, string reason)
    {
        var fleet = new Fleet("a b b b b b").CreateCollection();
        var (apply, undo) = change switch
        {
            "drain" => (new DrainWorker(1), new UndrainWorker(1)),
            "rule" => (SetPlacement(3, "a"), SetPlacement(3)),
            _ => ((Command)SetPlacement(5), (Command)SetPlacement(3)),
        };
        fleet.Cluster.Apply(apply).IsAccepted.Should().BeTrue();
        var moves = MovePlanner.Plan(fleet.State);
        fleet.Cluster.Apply(new StartMoves(moves)).Id.Should().BePositive();

        fleet.ApplyAndGetWarnings(undo).Should().NotContainMatch("*former member*");

        // The leaders' heartbeats may come before the driver reviews the moves.
        foreach (var id in Enumerable.Repeat(fleet.State.Workers.Keys, 3).SelectMany(ids => ids))
        {
            fleet.Workers.SendHeartbeat(id);
        }

        fleet.RunMinutes(1);
        fleet.Workers.AddedReplicaCount.Should().Be(0);
        fleet.State.History.Entries.Last().Text.ToString().Should().EndWith(reason);
        fleet.State.Workers.Values.Should().OnlyContain(worker => worker.StartFailedUnixMs == 0);
        fleet.Cluster.Apply(apply);
        fleet.Cluster.Apply(new StartMoves(moves)).Id.Should().Be((ulong)moves.Length);
    }

    [Fact]
    public void DiskFullForAMoment_CancelsItsMoves()
    {
        var fleet = new Fleet("a a a a a a").CreateCollection();
        fleet.Workers.DiskUsageProvider = (id, _) => id == 1 ? 99_000 : 10_000;
        fleet.Workers.RunFor(5_000);
        fleet.State.MovingShards.Should().NotBeEmpty();

        fleet.Workers.DiskUsageProvider = (_, _) => 10_000;
        fleet.RunMinutes(2);

        fleet.Workers.AddedReplicaCount.Should().Be(0);
    }

    [Fact]
    public void Undrain_AfterTheLeaderWasToldToAddTheTarget_FinishesThatMove()
    {
        var fleet = new Fleet("a a a a a a").CreateCollection();
        fleet.Cluster.Apply(new DrainWorker(1));
        fleet.Workers.RunUntil(() => fleet.Workers.AddedReplicaCount > 0);

        ulong[] changedIds = [.. fleet.Shards.Where(shard => shard.Epoch > 1).Select(shard => shard.Id)];
        fleet.Cluster.Apply(new UndrainWorker(1));
        fleet.RunMinutes(3);

        fleet.Shards.Where(shard => shard.IsRemovedMember(1)).Select(shard => shard.Id).Should().Equal(changedIds);
    }

    [Fact]
    public void NewWorker_IsKeptForADrainSoThatAllWorkersCanBeReplaced()
    {
        var (cluster, workers) = MoveTestCluster.Create(3, new ClusterSettings { ShardsPerCollection = 4 });
        for (var old = 1UL; old <= 3; old++)
        {
            cluster.Register((int)old + 3);
            workers.RunFor(120_000);

            cluster.Apply(new DrainWorker(old)).IsAccepted.Should().BeTrue();
            workers.RunFor(300_000);

            cluster.Worker(old).Shards.Should().BeEmpty();
        }

        workers.AddedReplicaCount.Should().Be(12);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void NewWorker_GetsItsShareAfterTheWaitOrAnOperatorsRequest(bool rebalances)
    {
        var (cluster, workers) = MoveTestCluster.Create(3, new ClusterSettings { ShardsPerCollection = 8, NewcomerWaitMs = rebalances ? null : 180_000 });
        cluster.Register(4);
        var endUnixMs = cluster.UnixMs + (rebalances ? 3_600_000 : 180_000);
        workers.RunFor(120_000);
        cluster.Worker(4).Shards.Should().BeEmpty();
        MovePlan.CreateForNextMoves(cluster.Current).Describe(cluster.Current).Should()
            .ContainMatch($"*worker 4*Balancing waits until {Wording.FormatTime(endUnixMs)}; 'vectron-pd rebalance' starts it at once.");
        cluster.Current.GetFindingsText("collection-spread").Should().BeEmpty("its advice would use up the new worker");

        if (rebalances)
        {
            cluster.Apply(MovePlanner.CreateRebalanceCommand(cluster.Current)!).Id.Should().Be(6);
        }

        workers.RunFor(600_000);

        cluster.GetReplicaCountRange().Should().Be((6, 6));
        cluster.Current.GetFindingsText("balancing-waits").Should().BeEmpty();
        MovePlanner.CreateRebalanceCommand(cluster.Current).Should().BeNull();
    }

    private static SetCollectionPlacement SetPlacement(int replicationFactor, params string[] avoidedZones) =>
        new("docs", replicationFactor, new CollectionPlacement([], [], [.. avoidedZones]), Forced: false);

    private static void RestartFirstWorker(Fleet fleet, string region, long mebibytes = 16_384, string zone = "a") => fleet.Cluster.Apply(TestCluster.Registration(1) with
    {
        Location = new WorkerLocation("", zone, region),
        Resources = new WorkerResources(4, mebibytes << 20, Fleet.DiskBytes),
    });
}
