using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Scheduling;

/// <summary>Tests that other moves never keep repairs from starting.</summary>
public sealed class RepairPriorityTests
{
    [Theory]
    [InlineData(2, 0)]
    [InlineData(2, 120_000)]
    [InlineData(1, 120_000)]
    [Trait("Category", "Long")]
    public void SlowNewcomer_IsNamedAndHoldsUpOnlyItsOwnShards(int maxMovesPerLeader, long deathDelayMs)
    {
        var settings = MoveTestCluster.Settings with
        {
            ShardsPerCollection = 20,
            MaxMovesPerLeader = maxMovesPerLeader,
        };
        var (cluster, workers) = MoveTestCluster.Create(5, settings);
        cluster.Register(6);
        workers.FallingBehind.Add(6);
        workers.RunFor(5_000 + deathDelayMs);
        cluster.Current.MovingShards.Should().NotBeEmpty();

        workers.DeadWorkers.Add(5);
        workers.RunFor(900_000);

        workers.Violations.Should().BeEmpty();
        cluster.Worker(5).Shards.Should().BeSubsetOf(cluster.Worker(6).Shards);
        cluster.Current.GetFindingsText("worker-slow").Should().Match("worker 6 at * holds up * moves*");
    }

    [Fact]
    public void Balancing_LeavesRoomOnEachWorker()
    {
        var (cluster, workers) = MoveTestCluster.Create(12, MoveTestCluster.Settings with { ShardsPerCollection = 96 });
        cluster.Register(13);
        workers.SendHeartbeat(13);

        var moves = MovePlanner.Plan(cluster.Current);

        moves.Should().HaveCount(18, "three moves may start for each of the 6 copies that are not kept for repairs");
    }

    [Theory]
    [InlineData(Level5.ExtraLeaderSlots - 1, 1)]
    [InlineData(Level5.ExtraLeaderSlots, 2)]
    public void Balancing_OneWorkerLeadsAllShards_LeavesOneSlotForADrain(int featureLevel, int expectedMoves)
    {
        var cluster = CreateClusterWithOneLeader(featureLevel);

        StartPlannedMoves(cluster).Should().Be(expectedMoves);
        cluster.Apply(new DrainWorker(3)).IsAccepted.Should().BeTrue();
        StartPlannedMoves(cluster).Should().Be(1, "one slot is left for the drain");
        MovePlanner.Plan(cluster.Current).Should().BeEmpty();
    }

    [Fact]
    public void Balancing_MovesHaveAddedTheirTargets_AsManyAgainStartAtLevel12()
    {
        var cluster = CreateClusterWithOneLeader(Level13.CopyLimits - 1);
        for (var round = 0; round < 3; round++)
        {
            StartPlannedMoves(cluster);
            foreach (var shard in cluster.Current.MovingShards.Select(cluster.Shard))
            {
                cluster.SetShard(shard with { Move = shard.Move! with { Phase = MovePhase.CatchingUp } });
            }
        }

        cluster.Current.MovingShards.Should().HaveCount(4);
        cluster.Apply(new DrainWorker(3)).IsAccepted.Should().BeTrue();
        StartPlannedMoves(cluster).Should().Be(1, "one slot is left for the drain");
    }

    [Fact]
    public void RuleMoves_ThatStall_LeaveRoomForADrain()
    {
        var fleet = new Fleet("a a a a a")
            .CreateCollection().CreateCollection("news").CreateCollection("other")
            .AddWorkers("b b b");
        fleet.Workers.FallingBehind.UnionWith([6, 7, 8]);
        foreach (var (name, avoidedZone) in new[] { ("docs", "a"), ("news", "a"), ("other", "b") })
        {
            var rule = new CollectionPlacement([], [], [avoidedZone]);
            fleet.Cluster.Apply(new SetCollectionPlacement(name, 3, rule, Forced: false)).IsAccepted.Should().BeTrue();
        }

        fleet.RunMinutes(3);
        fleet.Shards.Select(shard => shard.Move?.Kind).Should().Contain(MoveKind.Rule);

        var stateWithDrain = MovePlan.CreateHypotheticalState(fleet.State, drainingIds: [1], downIds: []);
        MovePlanner.Plan(stateWithDrain).Select(move => move.Kind).Should().Contain(MoveKind.Drain);
    }

    [Theory]
    [InlineData("a b c a b c", 3)]
    [InlineData("a b c a b c c", 6)]
    public void Repair_WaitsForABusyTargetOnlyIfTheFreeOnesAreInWorseZones(string locations, int expectedMoves)
    {
        var fleet = new Fleet(locations).CreateCollection().CreateCollection("more").CreateCollection("most");
        foreach (var shard in fleet.Shards)
        {
            // A copy also counts against its sender, so many workers must lead.
            var leaderId = shard.Replicas.Order().ElementAt((int)shard.Id % 2);
            fleet.Workers[shard.Id].TransferLeadership([leaderId], _ => true);
        }

        fleet.RunMinutes(1);
        fleet.Cluster.Apply(new UpdateSettings(
            [new SettingValue("max_moves_per_worker", 1), new SettingValue("max_moves_per_leader", 16)]));
        var stateAfterLoss = MovePlan.CreateHypotheticalState(fleet.State, drainingIds: [], downIds: [3]);

        var moves = MovePlanner.Plan(stateAfterLoss);

        moves.Should().HaveCount(expectedMoves).And.OnlyContain(move => move.Kind == MoveKind.Repair);
        moves.Should().OnlyContain(move => stateAfterLoss.Workers[move.TargetId].Location.Zone == "c");
    }

    /// <summary>Proposes the planner's moves, and returns how many of them have started.</summary>
    private static int StartPlannedMoves(TestCluster cluster)
    {
        // The outcome of StartMoves has the count in its Id.
        var outcome = cluster.Apply(new StartMoves(MovePlanner.Plan(cluster.Current)));
        return (int)outcome.Id;
    }

    /// <summary>Creates three workers, of which the first leads all shards, and then adds two empty ones.</summary>
    private static TestCluster CreateClusterWithOneLeader(int featureLevel)
    {
        var cluster = TestCluster.WithWorkers(3, new ClusterSettings { NewcomerWaitMs = 0 }, featureLevel);
        cluster.CreateCollection("docs");
        var shardIds = cluster.Current.Shards.Keys.ToArray();
        foreach (var id in cluster.Current.Workers.Keys)
        {
            cluster.Apply(TestCluster.Heartbeat(id) with
            {
                RunningShards = [.. shardIds],
                Leaders = [.. shardIds.Select(shardId => new ShardLeaderReport(shardId, LeaderId: 1))],
            });
        }

        foreach (var number in new[] { 4, 5 })
        {
            cluster.Register(number);
            cluster.SendHeartbeat((ulong)number);
        }

        return cluster;
    }
}
