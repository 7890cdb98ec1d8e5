using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Freezing;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Tests.Moves;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Domain.Tests.Workers;

/// <summary>
/// Basic workers report only shard leaders. The cluster has five basic workers and one shard on workers 1, 2 and 3, led
/// by 2.
/// </summary>
public sealed class BasicWorkersTests
{
    private const string Reason = "reports only shard leaders";

    private readonly TestCluster cluster = Create(FeatureLevels.Newest);

    [Fact]
    public void Replicas_ThatReportALeader_StayLiveBeyondTheDownTimeout()
    {
        Run(cluster, 600_000);

        OneMove.Members.Should().OnlyContain(id => cluster.Current.IsLive(cluster.Shard(1), id));
        ShardRouter.RouteOf(cluster.Current, cluster.Shard(1)).Targets.Select(worker => worker.Id).Should().Equal(OneMove.Members);
        MovePlanner.PlanAll(cluster.Current).Should().BeEmpty();
        SteadyHeartbeat.Evaluate(cluster.Current, TestCluster.Heartbeat(1) with { Leaders = [new ShardLeaderReport(1, 2)] }, null, cluster.UnixMs)
            .Should().NotBeNull("basic workers' heartbeats need no log entry either");
    }

    [Fact]
    public void Replicas_BelowTheRequiredFeatureLevel_CountAsStoppedUntilTheLevelIsRaised()
    {
        var olderCluster = Create(FeatureLevels.BasicWorkers - 1);
        Run(olderCluster, 600_000);
        olderCluster.Current.IsDead(olderCluster.Shard(1), 1).Should().BeTrue();

        olderCluster.Do(new RaiseFeatureLevel(FeatureLevels.BasicWorkers));
        Run(olderCluster, 5_000);

        OneMove.Members.Should().OnlyContain(id => olderCluster.Current.IsLive(olderCluster.Shard(1), id));
    }

    [Fact]
    public void Replica_ThatIsNoLongerReported_CountsAsStopped()
    {
        cluster.Beat(1);

        cluster.Current.IsLive(cluster.Shard(1), 1).Should().BeFalse();
        cluster.Worker(1).IsBasic.Should().BeTrue();
    }

    [Theory]
    [InlineData("running")]
    [InlineData("load")]
    [InlineData("zone")]
    public void Worker_ThatOnceSentAnExtendedField_IsNeverTreatedAsBasic(string field)
    {
        cluster.Register(1, zone: field == "zone" ? "a" : "");
        cluster.Do(TestCluster.Heartbeat(1) with
        {
            RunningShards = field == "running" ? [1] : [],
            Load = WorkerLoad.None with { CpuMilliPercent = field == "load" ? 50_000 : 0 },
        });

        cluster.Register(1);
        cluster.Beat(1);
        cluster.Beat(1, (1, 2));

        cluster.Current.IsLive(cluster.Shard(1), 1).Should().BeFalse();
    }

    [Fact]
    public void MissingProgress_DoesNotMeanThatNothingWasWritten()
    {
        cluster.Do(new UpdateSettings([new SettingValue("trust_replicas", 0)]));

        CopyRule.NewReplicaMayBeEmpty(cluster.Current, cluster.Shard(1)).Should().BeTrue();
    }

    [Fact]
    public void MissingProgress_DoesNotMeanThatARestartMissedEverything()
    {
        cluster.Do(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        OneMove.Beat(cluster, 2, epoch: 1, index: 5_000);

        cluster.Register(1);
        cluster.UnixMs += 10_000;
        cluster.Beat(1, (1, 2));

        cluster.Current.IsComplete(cluster.Shard(1), 1).Should().BeTrue();
    }

    [Fact]
    public void Drain_IsRefusedWithTheReason() => cluster.Do(new DrainWorker(1)).Message.ToString().Should().Contain(Reason);

    [Fact]
    public void Repair_WaitsAndReportsTheReason()
    {
        cluster.Do(new DeclareDiskLost(1));

        MovePlanner.PlanAll(cluster.Current).Should().BeEmpty();
        cluster.Do(new StartMoves([new MoveStart(1, MoveKind.Repair, 1, 0, 1, CodedMessage.Empty)])).Message.ToString().Should().Contain(Reason);
        Explainer.Explain(cluster.Current, cluster.Shard(1)).Sentences[^1].Should().StartWith("Worker 2 " + Reason);
        MoveProgress.Of(cluster.Current).Describe(cluster.Current).Should().ContainMatch("Repairs, drains and balancing are blocked for the shards on workers 2 and 3*");
    }

    [Fact]
    public void Repair_OfTheOnlyBasicWorker_GoesAhead()
    {
        OneMove.Beat(cluster, 2, epoch: 1);
        OneMove.Beat(cluster, 3, epoch: 1);

        cluster.Do(new DeclareDiskLost(1));

        MovePlanner.Plan(cluster.Current).Should().ContainSingle().Which.SourceId.Should().Be(1);
    }

    [Fact]
    public void Move_ToAWorkerThatTurnsOutToBeBasic_IsAbortedBeforeTheWorkerBecomesAMember()
    {
        var movingCluster = OneMove.Starting();

        movingCluster.Beat(4, (1, 0));
        OneMove.Beat(movingCluster, 2, epoch: 1);
        movingCluster.Do(new ReviewMoves(MoveTimeouts.FindDue(movingCluster.Current, movingCluster.UnixMs)));

        movingCluster.Shard(1).Move.Should().BeNull();
        movingCluster.Shard(1).FormerHosts.Should().ContainSingle().Which.WasMember.Should().BeFalse();
        movingCluster.Do(new StartMoves([new MoveStart(1, MoveKind.Drain, 1, 4, 1, CodedMessage.Empty)])).Message.ToString().Should().Contain(Reason);
    }

    [Fact]
    public void DeletedShard_LeavesTheListsWithoutAReportOfItsEpoch()
    {
        cluster.Delete("docs");

        Run(cluster, 25_000);
        cluster.Current.Shards.Should().ContainSingle("gateways may still have the shard's route");
        Run(cluster, 5_000);

        cluster.Current.Shards.Should().BeEmpty();
    }

    [Fact]
    public void Freeze_EndsWithoutMembershipReportsOnceAllWorkersSentAHeartbeat()
    {
        cluster.Do(new DeclareRestore(""));
        cluster.Do(new LeaveFreeze(Force: false)).IsAccepted.Should().BeFalse();

        Run(cluster, 15_000);

        cluster.Do(new LeaveFreeze(Force: false)).IsAccepted.Should().BeTrue();
    }

    private static TestCluster Create(int featureLevel)
    {
        var newCluster = TestCluster.WithWorkers(5, new() { ShardsPerCollection = 1, DownAfterMs = 60_000 }, featureLevel);
        newCluster.UnixMs += 1_000;
        newCluster.Create("docs");
        Run(newCluster, 5_000);
        return newCluster;
    }

    private static void Run(TestCluster target, long ms)
    {
        for (var endUnixMs = target.UnixMs + ms; target.UnixMs < endUnixMs;)
        {
            target.UnixMs += 5_000;
            foreach (var id in OneMove.Members)
            {
                target.Beat(id, (1, 2)).IsAccepted.Should().BeTrue();
            }
        }
    }
}
