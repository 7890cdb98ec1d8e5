using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.Planning.Warnings;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Answers;

/// <summary>Tests the bounds of forecasts, and answers about shards that are just starting or ending.</summary>
public sealed class ForecastLimitTests
{
    [Fact]
    [Trait("Category", "Long")]
    public void MoreMovesThanAForecastHolds_AreCutOffButEveryShardIsStillExplained()
    {
        var cluster = TestCluster.WithWorkers(0, new ClusterSettings { ShardsPerCollection = 4_096, ReplicationFactor = 1 });
        for (var number = 1; number <= 8; number++)
        {
            cluster.Register(number, zone: number <= 4 ? "old" : "new");
            cluster.SendHeartbeat((ulong)number);
            if (number == 4)
            {
                cluster.CreateCollection("first");
                cluster.CreateCollection("second");
            }
        }

        cluster.ReportLeaders();
        var (before, rule) = (cluster.Current, new SetCollectionPlacement("second", 1, new CollectionPlacement([], [], ["old"]), Forced: false));
        cluster.Apply(rule);
        cluster.Apply(rule with { Name = "first" });

        var progress = MoveProgress.Of(cluster.Current);

        progress.PlannedCount.Should().BeInRange(1_000, 8_000);
        progress.Describe(cluster.Current).Should().Contain(MoveFindings.PartialForecastNote);
        ShardExplainer.Explain(cluster.Current, cluster.Shard(8_192)).Sentences.Should().ContainMatch("A * of shard 8192 * is due*");
        ChangeWarnings.Of(rule, before, cluster.Current).Should().Equal("Only 256 of the 4096 affected shards were checked.");
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Plan_WhenMoreShardsMustWaitThanItsBudgetCovers_LeavesTheReasonsToDoctor()
    {
        var cluster = TestCluster.WithOneShard();
        cluster.ReportLeaders();
        cluster.MarkDown(2, 3);
        var ids = Enumerable.Range(1, 80_000).Select(id => (ulong)id).ToImmutableSortedSet();
        var large = cluster.Current with
        {
            Shards = cluster.Current.Shards.SetItems(ids.Select(id => KeyValuePair.Create(id, cluster.Shard(1) with { Id = id }))),
            Workers = cluster.Current.Workers.SetItems(cluster.Current.Workers.Values.Select(worker => KeyValuePair.Create(worker.Id, worker with { Shards = ids }))),
        };

        MovePlan.CreateForNextMoves(cluster.Current).Describe(cluster.Current).Should().ContainMatch("*Shard 1 is waiting*");
        MovePlan.CreateForNextMoves(large).Describe(large).Should().Equal("No move can start now.", MoveFindings.OmittedFindingsNote);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Plans_ThatHaveUsedUpTheirBudget_TryEveryShardWithin64Seconds()
    {
        var cluster = TestCluster.WithWorkers(0, new ClusterSettings { ShardsPerCollection = 128, ReplicationFactor = 1, MaxMovesPerLeader = 4 });
        cluster.Register(1, zone: "old");
        cluster.SendHeartbeat(1);
        cluster.CreateCollection("docs");
        cluster.ReportLeaders();
        cluster.Register(2, zone: "new");
        cluster.SendHeartbeat(2);
        cluster.Apply(new SetCollectionPlacement("docs", 1, new CollectionPlacement([], [], ["old"]), Forced: false));

        var plans = Enumerable.Range(0, 64).Select(second =>
        {
            var planning = new MovePlanning(cluster.Current with { ClockUnixMs = cluster.UnixMs + (second * 1_000) }, enforcesMoveLimits: true);
            for (var moveCount = 0; !planning.Budget.IsExhausted; moveCount++)
            {
                moveCount.Should().BeLessThan(100_000, "moves should exhaust the budget");
                planning.Budget.CountMove();
            }

            return MovePlanner.Plan(planning);
        });

        plans.SelectMany(moves => moves).Select(move => move.ShardId).Should().BeEquivalentTo(cluster.Current.Shards.Keys);
    }

    [Fact]
    public void PlanForSomeShards_IgnoresAReplicaWhoseWorkerIsNoLongerListed()
    {
        var cluster = TestCluster.WithOneShard();
        cluster.DeleteCollection("docs");
        var state = cluster.Current with { Workers = cluster.Current.Workers.Remove(3) };

        MovePlanner.PlanFixes(state, [1], CancellationToken.None).Should().BeEmpty();
    }

    [Fact]
    public void CancelledCall_StopsTheForecast()
    {
        var (cluster, _) = MoveTestCluster.Create(5);
        cluster.Apply(new DrainWorker(1));

        var forecast = () => MoveProgress.Of(cluster.Current, new CancellationToken(canceled: true));

        forecast.Should().Throw<OperationCanceledException>();
    }

    [Fact]
    public void Explain_DeletedShardThatOnlyAMovesTargetStillHosts_NamesThatWorker()
    {
        var (cluster, _) = MoveTestCluster.Create(4, new ClusterSettings { ShardsPerCollection = 1 });
        cluster.Apply(new MoveReplica(1, 1, 4)).IsAccepted.Should().BeTrue();
        cluster.DeleteCollection("docs");
        foreach (var id in cluster.Shard(1).Replicas)
        {
            cluster.Apply(TestCluster.Heartbeat(id) with { RunningShards = [1], Progress = [new ShardProgressReport(1, 1, cluster.Shard(1).Epoch)] });
        }

        ShardExplainer.Explain(cluster.Current, cluster.Shard(1), cluster.Worker(4)).Sentences.Should().ContainMatch("*It is waiting for worker 4 to acknowledge that.");
    }

    [Fact]
    public void NewCollection_WhoseLeaderIsReportedBeforeTheOtherReplicas_IsAnOutageOnlyIfTheyDoNotStart()
    {
        var cluster = TestCluster.WithWorkers(3);
        cluster.CreateCollection("docs");
        var shardIds = cluster.Worker(1).Shards;
        void SendHeartbeats()
        {
            cluster.Apply(TestCluster.Heartbeat(2));
            cluster.Apply(TestCluster.Heartbeat(3));
            cluster.Apply(TestCluster.Heartbeat(1) with { RunningShards = [.. shardIds], Leaders = [.. shardIds.Select(id => new ShardLeaderReport(id, 1))] });
        }

        SendHeartbeats();
        cluster.Current.GetReplica(cluster.Shard(1), 2).Health.Should().Be(ReplicaHealth.Stopped);
        HealthReport.Of(cluster.Current).IsDegraded.Should().BeFalse();

        cluster.Apply(TestCluster.Heartbeat(2) with { RunningShards = [.. shardIds.Remove(5)] });
        cluster.Current.GetFinding("shards-under-replicated")!.ShardIds.Should().Equal([5], "worker 2 has started all other shards");

        cluster.UnixMs += 30_000;
        SendHeartbeats();

        cluster.Current.GetFinding("shards-no-majority")!.Count.Should().Be(16);
    }

    [Fact]
    public void NewCollection_IsAnOutageOnlyIfItStaysWithoutLeaders()
    {
        var cluster = TestCluster.WithWorkers(4);
        cluster.CreateCollection("docs");
        HealthReport.Of(cluster.Current).IsDegraded.Should().BeFalse();
        cluster.Current.GetFinding("shards-starting")!.Count.Should().Be(16);

        cluster.UnixMs += 30_000;
        cluster.SendHeartbeat(1);

        cluster.Current.GetFinding("shards-starting").Should().BeNull();
        cluster.Current.GetFinding("shards-leaderless")!.Severity.Should().Be(Severity.Error);
    }
}
