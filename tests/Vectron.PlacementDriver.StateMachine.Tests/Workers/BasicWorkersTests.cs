using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Workers;

/// <summary>
/// Basic workers report only shard leaders. The cluster has five basic workers and one shard on workers 1, 2 and 3.
/// Worker 2 leads the shard.
/// </summary>
public sealed class BasicWorkersTests
{
    private const string BasicWorkerReason = "reports only shard leaders";

    private readonly TestCluster cluster = CreateCluster(FeatureLevels.Newest);

    [Fact]
    public void Replicas_ThatReportALeader_StayLiveBeyondTheDownTimeout()
    {
        SendHeartbeatsFor(cluster, 600_000);

        MoveScenario.InitialMembers.Should().OnlyContain(id => cluster.Current.IsLive(cluster.Shard(1), id));
        ShardRouter.GetRoute(cluster.Current, cluster.Shard(1)).Targets.Select(worker => worker.Id).Should().Equal(MoveScenario.InitialMembers);
        MovePlanner.PlanAll(cluster.Current).Should().BeEmpty();
        SteadyHeartbeat.Evaluate(cluster.Current, TestCluster.Heartbeat(1) with { Leaders = [new ShardLeaderReport(1, 2)] }, null, cluster.UnixMs)
            .Should().NotBeNull("a basic worker's unchanged heartbeat needs no log entry");
    }

    [Fact]
    public void Explain_OfAHealthyShard_DoesNotMentionDeadOrStoppedReplicas()
    {
        cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        SendHeartbeatsFor(cluster, 600_000);

        ShardExplainer.Explain(cluster.Current, cluster.Shard(1)).Sentences.Should().NotContainMatch("*dead*").And.NotContainMatch("*stopped*");
    }

    [Fact]
    public void Replicas_ClusterBelowTheRequiredFeatureLevel_CountAsStoppedUntilTheLevelIsRaised()
    {
        var olderCluster = CreateCluster(Level3.BasicWorkers - 1);
        SendHeartbeatsFor(olderCluster, 600_000);
        olderCluster.Current.IsDead(olderCluster.Shard(1), 1).Should().BeTrue();

        olderCluster.Apply(new RaiseFeatureLevel(Level3.BasicWorkers));
        SendHeartbeatsFor(olderCluster, 5_000);

        MoveScenario.InitialMembers.Should().OnlyContain(id => olderCluster.Current.IsLive(olderCluster.Shard(1), id));
    }

    [Fact]
    public void Replica_ThatIsNoLongerReported_CountsAsStopped()
    {
        cluster.SendHeartbeat(1);

        cluster.Current.IsLive(cluster.Shard(1), 1).Should().BeFalse();
        cluster.Worker(1).IsBasic.Should().BeTrue();
    }

    // An extended field is one that is not in the original specification, so a basic worker never sends it.
    [Theory]
    [InlineData("running")]
    [InlineData("load")]
    [InlineData("zone")]
    public void Worker_ThatOnceSentAnExtendedField_IsNeverTreatedAsBasic(string field)
    {
        cluster.Register(1, zone: field == "zone" ? "a" : "");
        cluster.Apply(TestCluster.Heartbeat(1) with
        {
            RunningShards = field == "running" ? [1] : [],
            Load = WorkerLoad.None with { CpuMilliPercent = field == "load" ? 50_000 : 0 },
        });

        cluster.Register(1);
        cluster.SendHeartbeat(1);
        cluster.SendHeartbeat(1, (1, 2));

        cluster.Current.IsLive(cluster.Shard(1), 1).Should().BeFalse();
    }

    [Fact]
    public void NewReplicaMayBeEmpty_WithoutProgressReports_IsTrue()
    {
        cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));

        cluster.Current.CopyRules.NewReplicaMayBeEmpty(cluster.Current, cluster.Shard(1)).Should().BeTrue();
    }

    [Fact]
    public void IsComplete_BasicWorkerRestartsWithoutReportingProgress_StaysTrue()
    {
        cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        MoveScenario.SendHeartbeat(cluster, 2, epoch: 1, index: 5_000);

        cluster.Register(1);
        cluster.UnixMs += 10_000;
        cluster.SendHeartbeat(1, (1, 2));

        cluster.Current.IsCredible(cluster.Shard(1), 1).Should().BeTrue();
    }

    [Fact]
    public void Drain_OfABasicWorker_IsRefusedWithTheReason() => cluster.Apply(new DrainWorker(1)).Message.ToString().Should().Contain(BasicWorkerReason);

    [Fact]
    public void Repair_OfAShardOnBasicWorkers_IsBlockedAndReportsTheReason()
    {
        cluster.Apply(new DeclareDiskLost(1) { Force = true });

        MovePlanner.PlanAll(cluster.Current).Should().BeEmpty();
        cluster.Apply(new StartMoves([new MoveStart(1, MoveKind.Repair, 1, 0, 1, CodedMessage.Empty)])).Message.ToString().Should().Contain(BasicWorkerReason);
        ShardExplainer.Explain(cluster.Current, cluster.Shard(1)).Sentences[^1].Should().StartWith("Worker 2 " + BasicWorkerReason);
        MoveProgress.Of(cluster.Current).Describe(cluster.Current).Should().ContainMatch("Repairs, drains and balancing are blocked for the shards on workers 2 and 3*");
    }

    [Fact]
    public void Repair_OnlyTheLostWorkerIsBasic_IsPlanned()
    {
        MoveScenario.SendHeartbeat(cluster, 2, epoch: 1);
        MoveScenario.SendHeartbeat(cluster, 3, epoch: 1);

        cluster.Apply(new DeclareDiskLost(1) { Force = true });

        MovePlanner.Plan(cluster.Current).Should().ContainSingle().Which.SourceId.Should().Be(1);
    }

    [Fact]
    public void Move_ToAWorkerThatTurnsOutToBeBasic_IsAbortedBeforeTheWorkerBecomesAMember()
    {
        var movingCluster = MoveScenario.CreateInStartingPhase();

        movingCluster.SendHeartbeat(4, (1, 0));
        MoveScenario.SendHeartbeat(movingCluster, 2, epoch: 1);
        movingCluster.Apply(new ReviewMoves(MoveTimeouts.FindShardsToReview(movingCluster.Current, movingCluster.UnixMs)));

        movingCluster.Shard(1).Move.Should().BeNull();
        movingCluster.Shard(1).FormerHosts.Should().ContainSingle().Which.WasMember.Should().BeFalse();
        movingCluster.Apply(new StartMoves([new MoveStart(1, MoveKind.Drain, 1, 4, 1, CodedMessage.Empty)])).Message.ToString().Should().Contain(BasicWorkerReason);
    }

    [Fact]
    public void DeletedShard_WithoutEpochReports_IsRemovedAfterADelay()
    {
        cluster.DeleteCollection("docs");

        SendHeartbeatsFor(cluster, 25_000);
        cluster.Current.Shards.Should().ContainSingle("gateways may still have the shard's route");
        SendHeartbeatsFor(cluster, 5_000);

        cluster.Current.Shards.Should().BeEmpty();
    }

    [Fact]
    public void LeaveFreeze_WithoutMembershipReports_IsAcceptedOnceEveryHostHasSentHeartbeats()
    {
        cluster.Apply(new DeclareRestore(""));
        cluster.Apply(new LeaveFreeze(Force: false)).IsAccepted.Should().BeFalse();

        SendHeartbeatsFor(cluster, 15_000);

        cluster.Apply(new LeaveFreeze(Force: false)).IsAccepted.Should().BeTrue();
    }

    private static TestCluster CreateCluster(int featureLevel)
    {
        var newCluster = TestCluster.WithWorkers(5, new() { ShardsPerCollection = 1, DownAfterMs = 60_000 }, featureLevel);
        newCluster.UnixMs += 1_000;
        newCluster.CreateCollection("docs");
        SendHeartbeatsFor(newCluster, 5_000);
        return newCluster;
    }

    private static void SendHeartbeatsFor(TestCluster targetCluster, long durationMs)
    {
        for (var endUnixMs = targetCluster.UnixMs + durationMs; targetCluster.UnixMs < endUnixMs;)
        {
            targetCluster.UnixMs += 5_000;
            foreach (var id in MoveScenario.InitialMembers)
            {
                targetCluster.SendHeartbeat(id, (1, 2)).IsAccepted.Should().BeTrue();
            }
        }
    }
}
