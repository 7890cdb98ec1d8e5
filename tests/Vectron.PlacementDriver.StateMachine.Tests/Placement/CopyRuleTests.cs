using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Placement;

/// <summary>
/// A complete copy is never replaced by one that may be empty because of log compaction. The cluster has five workers.
/// Its only shard is on workers 1, 2 (the leader) and 3. Registering a worker again simulates a restart.
/// </summary>
public sealed class CopyRuleTests
{
    private const string Advice = "See docs/appendices/vectron-workers.md";

    private readonly TestCluster cluster = CreateCluster(FeatureLevels.Newest);

    private Shard Shard => cluster.Shard(1);

    [Fact]
    public void DrainWorker_WhereANewReplicaMightBeEmpty_IsRefusedUnlessReplicasAreTrusted()
    {
        cluster.Apply(new DrainWorker(1)).Message.ToString().Should().Contain("might be empty").And.Contain(Advice);

        cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 1)]));

        cluster.Apply(new DrainWorker(1)).IsAccepted.Should().BeTrue();
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    [InlineData(100, false)]
    public void DrainWorker_IsAcceptedOnlyBeforeTheFirstWrite(ulong index, bool isAccepted)
    {
        var newCluster = TestCluster.WithWorkers(5, new() { ShardsPerCollection = 1 });
        newCluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        newCluster.CreateCollection("docs");
        foreach (var id in MoveScenario.InitialMembers)
        {
            MoveScenario.SendHeartbeat(newCluster, id, epoch: 1, index);
        }

        newCluster.Apply(new DrainWorker(1)).IsAccepted.Should().Be(isAccepted);
    }

    [Fact]
    public void DrainWorker_AfterEveryWorkerRestarted_IsStillRefused()
    {
        for (var number = 1; number <= 5; number++)
        {
            cluster.UnixMs += 20_000;
            cluster.Register(number);
            cluster.Register(number);
            cluster.SendHeartbeat((ulong)number);
        }

        ReportAppliedIndex(index: 0);

        cluster.Apply(new DrainWorker(1)).IsAccepted.Should().BeFalse("the log indexes reported before the restart show that the shard was written");
    }

    [Fact]
    public void DrainWorker_WhenWorkersSupportFullSnapshots_IsAccepted()
    {
        RegisterWorkersWithFullSnapshotSupport();

        cluster.Apply(new DrainWorker(1)).IsAccepted.Should().BeTrue();
    }

    [Fact]
    public void NewMember_ThatBecomesLeaderDuringCatchUp_CountsAsComplete()
    {
        RegisterWorkersWithFullSnapshotSupport();
        cluster.Apply(new StartMoves([new MoveStart(1, MoveKind.Drain, 1, 4, 1, CodedMessage.FromText("why"))])).Should().Be(CommandOutcome.Accepted(1));
        foreach (var id in (ulong[])[1, 3, 4, 2])
        {
            MoveScenario.SendHeartbeat(cluster, id, epoch: 1, index: id == 4 ? 0UL : 150);
        }

        MoveScenario.SendHeartbeat(cluster, 2, epoch: 2, index: 150);
        MoveScenario.SendHeartbeat(cluster, 2, epoch: 2, index: 150, members: [1, 2, 3, 4]);
        Shard.Move!.Phase.Should().Be(MovePhase.CatchingUp);

        foreach (var id in (ulong[])[1, 2, 3, 4, 4])
        {
            cluster.Apply(MoveScenario.CreateHeartbeat(id, epoch: 2, index: 150, leader: 4));
        }

        Shard.LeaderId.Should().Be(4);
        cluster.Current.IsCredible(Shard, 4).Should().BeTrue();
    }

    [Fact]
    public void Plan_ForAWorkerThatIsDown_KeepsItsReplica()
    {
        cluster.MarkDown(1);
        ReportAppliedIndex(index: 151, 2, 3);

        MovePlanner.Plan(cluster.Current).Should().BeEmpty("the worker's disk may hold a complete copy, and a removed member can never rejoin");
    }

    [Fact]
    public void Plan_ForALostDisk_ReplacesTheReplicaAtOnce()
    {
        cluster.Apply(new DeclareDiskLost(1) { Force = true });
        ReportAppliedIndex(index: 151, 2, 3);

        var move = MovePlanner.Plan(cluster.Current).Should().ContainSingle().Subject;

        (move.Kind, move.SourceId).Should().Be((MoveKind.Repair, 1ul));
        cluster.Apply(new StartMoves([move])).Should().Be(CommandOutcome.Accepted(1));
    }

    [Fact]
    public void Plan_ForALostDisk_MayUseTheNewWorkerAtTheOldAddress()
    {
        var threeWorkerCluster = TestCluster.WithWorkers(3, new() { ShardsPerCollection = 1 });
        threeWorkerCluster.CreateCollection("docs");
        threeWorkerCluster.ReportLeaders();
        threeWorkerCluster.Apply(new DeclareDiskLost(3) { Force = true });
        threeWorkerCluster.Register(3).Id.Should().Be(4);
        threeWorkerCluster.SendHeartbeat(4);

        var move = MovePlanner.Plan(threeWorkerCluster.Current).Should().ContainSingle().Subject;

        (move.SourceId, move.TargetId).Should().Be((3ul, 4ul));
    }

    [Fact]
    public void Route_WhileTheLeaderMayBeEmpty_UsesACompleteReplica()
    {
        ReportAppliedIndex(index: 300, 1, 3);
        cluster.Register(2);
        cluster.UnixMs += 10_000;
        ReportAppliedIndex(index: 300, 1, 2, 3);
        Shard.LeaderId.Should().Be(2);

        ShardRouter.GetRoute(cluster.Current, Shard).Shard.LeaderId.Should().Be(1);
    }

    [Fact]
    public void Route_WhenTheOnlyLiveReplicaMayBeEmpty_UsesACompleteReplicaOnASilentWorker()
    {
        ReportAppliedIndex(index: 300, 1, 3);
        cluster.Register(2);
        cluster.UnixMs += 10_000;
        ReportAppliedIndex(index: 300, 1, 2, 3);
        cluster.MarkUnhealthy(1, 3);
        ReportAppliedIndex(index: 300, 2);

        ShardRouter.GetRoute(cluster.Current, Shard).Shard.LeaderId.Should().Be(1, "an error from worker 1 is better than missing results from worker 2");
        ShardRouter.Find(cluster.Current, cluster.Current.Collections.Values.Single(), "").Worker.Should().BeNull();
    }

    internal static TestCluster CreateCluster(int featureLevel)
    {
        var created = TestCluster.WithWorkers(5, new() { ShardsPerCollection = 1, DownAfterMs = 60_000 }, featureLevel);
        created.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        created.CreateCollection("docs");
        foreach (var id in MoveScenario.InitialMembers)
        {
            MoveScenario.SendHeartbeat(created, id, epoch: 1, index: 150);
        }

        return created;
    }

    private void ReportAppliedIndex(ulong index, params ulong[] workers)
    {
        foreach (var id in workers.Length == 0 ? MoveScenario.InitialMembers : workers)
        {
            MoveScenario.SendHeartbeat(cluster, id, epoch: 1, index);
        }
    }

    private void RegisterWorkersWithFullSnapshotSupport()
    {
        for (var number = 1; number <= 5; number++)
        {
            cluster.Register(number, "", WorkerCapability.FullSnapshots);
            cluster.SendHeartbeat((ulong)number);
        }

        ReportAppliedIndex(index: 150);
    }
}
