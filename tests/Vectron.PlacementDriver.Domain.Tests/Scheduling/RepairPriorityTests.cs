using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Tests.Health;
using Vectron.PlacementDriver.Domain.Tests.Moves;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Domain.Tests.Scheduling;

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
        var (cluster, workers) = MoveTestCluster.Create(5, MoveTestCluster.Settings with { ShardsPerCollection = 20, MaxMovesPerLeader = maxMovesPerLeader });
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
        var (cluster, workers) = MoveTestCluster.Create(12, MoveTestCluster.Settings with { ShardsPerCollection = 64 });
        cluster.Register(13);
        workers.SendHeartbeat(13);

        var moves = MovePlanner.Plan(cluster.Current);

        moves.Should().HaveCount(6, "a worker takes part in at most 8 moves");
        moves.CountBy(move => cluster.Shard(move.ShardId).LeaderId).Should().OnlyContain(leader => leader.Value <= 2);
    }

    [Theory]
    [InlineData(FeatureLevels.ExtraLeaderSlots - 1, 1)]
    [InlineData(FeatureLevels.ExtraLeaderSlots, 2)]
    public void Balancing_OneWorkerLeadsAllShards_LeavesOneSlotForADrain(int featureLevel, int expectedMoves)
    {
        var cluster = CreateClusterWithOneLeader(featureLevel);

        cluster.Apply(new StartMoves(MovePlanner.Plan(cluster.Current))).Id.Should().Be((ulong)expectedMoves);
        cluster.Apply(new DrainWorker(3)).IsAccepted.Should().BeTrue();
        cluster.Apply(new StartMoves(MovePlanner.Plan(cluster.Current))).Id.Should().Be(1);
        MovePlanner.Plan(cluster.Current).Should().BeEmpty();
    }

    [Fact]
    public void Balancing_MovesHaveAddedTheirTargets_AsManyAgainStart()
    {
        var cluster = CreateClusterWithOneLeader(FeatureLevels.Newest);
        for (var round = 0; round < 3; round++)
        {
            cluster.Apply(new StartMoves(MovePlanner.Plan(cluster.Current)));
            foreach (var shard in cluster.Current.MovingShards.Select(cluster.Shard))
            {
                cluster.SetShard(shard with { Move = shard.Move! with { Phase = MovePhase.CatchingUp } });
            }
        }

        cluster.Current.MovingShards.Should().HaveCount(4);
        cluster.Apply(new DrainWorker(3)).IsAccepted.Should().BeTrue();
        cluster.Apply(new StartMoves(MovePlanner.Plan(cluster.Current))).Id.Should().Be(1);
    }

    [Fact]
    public void RuleMoves_ThatStall_LeaveRoomForADrain()
    {
        var fleet = new Fleet("a a a a a").CreateCollection().CreateCollection("news").CreateCollection("other").AddWorkers("b b b");
        fleet.Workers.FallingBehind.UnionWith([6, 7, 8]);
        foreach (var (name, avoidedZone) in new[] { ("docs", "a"), ("news", "a"), ("other", "b") })
        {
            fleet.Cluster.Apply(new SetCollectionPlacement(name, 3, new CollectionPlacement([], [], [avoidedZone]), Forced: false)).IsAccepted.Should().BeTrue();
        }

        fleet.RunMinutes(3);
        fleet.Shards.Select(shard => shard.Move?.Kind).Should().Contain(MoveKind.Rule);

        MovePlanner.Plan(MovePlan.CreateHypotheticalState(fleet.State, [1], [])).Select(move => move.Kind).Should().Contain(MoveKind.Drain);
    }

    [Theory]
    [InlineData("a b c a b c", 1)]
    [InlineData("a b c a b c c", 2)]
    public void Repair_WaitsForABusyTargetOnlyIfTheFreeOnesAreInWorseZones(string locations, int expectedMoves)
    {
        var fleet = new Fleet(locations).CreateCollection();
        fleet.Cluster.Apply(new UpdateSettings([new SettingValue("max_moves_per_worker", 1), new SettingValue("max_moves_per_leader", 16)]));
        var state = MovePlan.CreateHypotheticalState(fleet.State, [], [3]);

        var moves = MovePlanner.Plan(state);

        moves.Should().HaveCount(expectedMoves).And.OnlyContain(move => move.Kind == MoveKind.Repair && state.Workers[move.TargetId].Location.Zone == "c");
    }

    private static TestCluster CreateClusterWithOneLeader(int featureLevel)
    {
        var cluster = TestCluster.WithWorkers(3, new ClusterSettings { NewcomerWaitMs = 0 }, featureLevel);
        cluster.CreateCollection("docs");
        foreach (var id in cluster.Current.Workers.Keys)
        {
            cluster.Apply(TestCluster.Heartbeat(id) with { RunningShards = [.. cluster.Current.Shards.Keys], Leaders = [.. cluster.Current.Shards.Keys.Select(shard => new ShardLeaderReport(shard, 1))] });
        }

        foreach (var number in new[] { 4, 5 })
        {
            cluster.Register(number);
            cluster.SendHeartbeat((ulong)number);
        }

        return cluster;
    }
}
