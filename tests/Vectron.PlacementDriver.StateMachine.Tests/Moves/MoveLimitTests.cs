using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Tests.Moves;

/// <summary>Tests the limits on concurrent moves of level 12: in total, per leader, per worker and per zone.</summary>
public sealed class MoveLimitTests
{
    // Shards 1 to 3 are on workers 1 to 3, and worker 2 leads shard 1. Workers 4 and 5 are empty and in zone "z". Shard
    // 1 is already moving from worker 1 to worker 4.
    [Theory]
    [InlineData("max_moves", 3UL, 2UL, 5UL, "the cluster has reached its limit on concurrent moves (1)")]
    [InlineData("max_moves_per_leader", 2UL, 3UL, 5UL, "the shards that worker 2 leads have reached their limit on concurrent moves (1)")]
    [InlineData("max_moves_per_worker", 3UL, 1UL, 5UL, "worker 1 has reached its limit on concurrent moves (1)")]
    [InlineData("max_moves_per_worker", 3UL, 2UL, 4UL, "worker 4 has reached its limit on concurrent moves (1)")]
    [InlineData("max_moves_per_zone", 3UL, 2UL, 5UL, "zone 'z' has reached its limit on concurrent moves (1)")]
    public void StartMoves_BeyondALimit_IsRefusedAndNamesTheLimit(string setting, ulong leader, ulong source, ulong target, string expectedError)
    {
        var secondMove = new MoveStart(2, MoveKind.Drain, source, target, 1, CodedMessage.FromText("second"));
        var limitedCluster = CreateCluster(leader);
        limitedCluster.Apply(new UpdateSettings([new SettingValue(setting, 1)], "test")).IsAccepted.Should().BeTrue();
        var defaultCluster = CreateCluster(leader);

        var outcome = StartFirstAndSecondMove(limitedCluster, secondMove);

        outcome.Reason.Should().Be(RejectionReason.Outdated);
        outcome.Message.Should().Be(expectedError);
        StartFirstAndSecondMove(defaultCluster, secondMove).Should().Be(CommandOutcome.Accepted(1), "the same move is allowed under the default limits");
    }

    [Fact]
    public void StartMoves_ForThreeShardsWithTheSameLeader_StartsOnlyTwoByDefault()
    {
        var cluster = CreateCluster(otherShardsLeader: 2);

        cluster.Apply(new StartMoves([.. new ulong[] { 1, 2, 3 }.Select(shard => new MoveStart(shard, MoveKind.Drain, 1, 4, 1, CodedMessage.FromText("why")))]))
            .Should().Be(CommandOutcome.Accepted(2));

        cluster.Current.MovingShards.Should().Equal(1, 2);
        MovePlanner.Plan(cluster.Current).Should().BeEmpty("the planner respects the same limit");
    }

    [Fact]
    public void Leader_WithTwoMembershipChangesInProgress_IsNotGivenAThirdChange()
    {
        var cluster = CreateCluster(otherShardsLeader: 3);
        cluster.Apply(new StartMoves([.. new ulong[] { 1, 2, 3 }.Select(shard => new MoveStart(shard, MoveKind.Drain, 1, 4, 1, CodedMessage.FromText("why")))]))
            .Should().Be(CommandOutcome.Accepted(3), "two shards are led by worker 3 and one by worker 2");

        // In each call, the first number is the reporting worker. The other three are the leaders of shards 1 to 3.
        ReportLeaders(cluster, 1, 2, 2, 2);
        ReportLeaders(cluster, 2, 2, 2, 2);
        ReportLeaders(cluster, 3, 2, 2, 2);
        cluster.Shard(3).LeaderId.Should().Be(2, "worker 2 now leads all three shards");
        ReportLeaders(cluster, 4, 2, 2, 2);

        ReportLeaders(cluster, 2, 2, 2, 2);

        cluster.Current.Shards.Values.Count(shard => shard.Move!.Phase == MovePhase.Adding).Should().Be(2);
        MoveObstacle.Find(cluster.Current, cluster.Shard(3)).Should()
            .Be("the leader, worker 2, has reached its limit on concurrent membership changes (2 in progress)");
    }

    [Fact]
    public void PlanAll_AfterTwoWorkersDie_RepairsTheShardsWithTheFewestLiveReplicasFirst()
    {
        var cluster = TestCluster.WithWorkers(9, new ClusterSettings { ShardsPerCollection = 18, ReplicationFactor = 5 });
        cluster.CreateCollection("docs");
        cluster.ReportLeaders();
        cluster.MarkDown(3, 7);
        foreach (var (id, worker) in cluster.Current.Workers.Where(entry => !entry.Value.IsDown))
        {
            cluster.Apply(TestCluster.Heartbeat(id) with
            {
                RunningShards = [.. worker.Shards],
                Leaders = [.. worker.Shards.Select(shard => new ShardLeaderReport(shard, cluster.Shard(shard).Replicas.First(entry => entry is not 3 and not 7)))],
            });
        }

        var liveReplicaCounts = MovePlanner.PlanAll(cluster.Current).Where(move => move.Kind == MoveKind.Repair)
            .Select(move => cluster.Shard(move.ShardId).Replicas.Count(id => id is not 3 and not 7)).ToArray();

        liveReplicaCounts.Should().BeInAscendingOrder();
        liveReplicaCounts.Distinct().Should().Equal(3, 4);
    }

    private static TestCluster CreateCluster(ulong otherShardsLeader)
    {
        var cluster = TestCluster.WithWorkers(3, new ClusterSettings { ShardsPerCollection = 3 }, featureLevel: 12);
        cluster.CreateCollection("docs");
        for (var number = 4; number <= 5; number++)
        {
            cluster.Register(number, "z");
            cluster.SendHeartbeat((ulong)number);
        }

        for (ulong id = 1; id <= 3; id++)
        {
            ReportLeaders(cluster, id, 2, otherShardsLeader, otherShardsLeader);
        }

        return cluster;
    }

    private static void ReportLeaders(TestCluster cluster, ulong worker, params ulong[] leaderPerShard) => cluster.Apply(TestCluster.Heartbeat(worker) with
    {
        RunningShards = [1, 2, 3],
        Leaders = [.. leaderPerShard.Select((leader, i) => new ShardLeaderReport((ulong)i + 1, leader))],
        Progress = [.. leaderPerShard.Select((_, i) => new ShardProgressReport((ulong)i + 1, 0, 1))],
    }).IsAccepted.Should().BeTrue();

    private static CommandOutcome StartFirstAndSecondMove(TestCluster cluster, MoveStart secondMove)
    {
        cluster.Apply(new StartMoves([new MoveStart(1, MoveKind.Drain, 1, 4, 1, CodedMessage.FromText("first"))])).Should().Be(CommandOutcome.Accepted(1));
        return cluster.Apply(new StartMoves([secondMove]));
    }
}
