using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Tests.Moves;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Tests.Placement;

/// <summary>
/// A complete copy is never replaced by one that may be empty. The cluster has five workers and one shard on workers 1,
/// 2 and 3, led by 2.
/// </summary>
public sealed class CopyRuleTests
{
    private const string Advice = "See docs/vectron-workers.md";

    private readonly TestCluster cluster = TestCluster.WithWorkers(5, new() { ShardsPerCollection = 1, DownAfterMs = 60_000 });

    public CopyRuleTests()
    {
        cluster.Do(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        cluster.Create("docs");
        Report(index: 150);
    }

    private Shard Shard => cluster.Shard(1);

    [Fact]
    public void DrainWorker_WhereANewReplicaMightBeEmpty_IsRefusedUnlessReplicasAreTrusted()
    {
        cluster.Do(new DrainWorker(1)).Message.ToString().Should().Contain("might be empty").And.EndWith(Advice);

        cluster.Do(new UpdateSettings([new SettingValue("trust_replicas", 1)]));

        cluster.Do(new DrainWorker(1)).IsAccepted.Should().BeTrue();
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(99, true)]
    [InlineData(100, false)]
    public void DrainWorker_IsAcceptedOnlyBeforeTheLogIsCompacted(ulong index, bool isAccepted)
    {
        var newCluster = TestCluster.WithWorkers(5, new() { ShardsPerCollection = 1 });
        newCluster.Do(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        newCluster.Create("docs");
        foreach (var id in OneMove.Members)
        {
            OneMove.Beat(newCluster, id, epoch: 1, index);
        }

        newCluster.Do(new DrainWorker(1)).IsAccepted.Should().Be(isAccepted);
    }

    [Fact]
    public void DrainWorker_AfterEveryWorkerRestarted_IsStillRefused()
    {
        for (var number = 1; number <= 5; number++)
        {
            cluster.UnixMs += 20_000;
            cluster.Register(number);
            cluster.Register(number);
            cluster.Beat((ulong)number);
        }

        Report(index: 0);

        cluster.Do(new DrainWorker(1)).IsAccepted.Should().BeFalse("the indexes reported before the restart still count");
    }

    [Fact]
    public void DrainWorker_OfWorkersWithFullSnapshots_IsAccepted()
    {
        AnnounceFullSnapshots();

        cluster.Do(new DrainWorker(1)).IsAccepted.Should().BeTrue();
    }

    [Fact]
    public void Member_ThatLeadsBeforeItIsKnownToHaveCaughtUp_CountsAsComplete()
    {
        AnnounceFullSnapshots();
        cluster.Do(new StartMoves([new MoveStart(1, MoveKind.Drain, 1, 4, 1, CodedMessage.OfText("why"))])).Should().Be(CommandOutcome.Accepted(1));
        foreach (var id in (ulong[])[1, 3, 4, 2])
        {
            OneMove.Beat(cluster, id, epoch: 1, index: id == 4 ? 0UL : 150);
        }

        OneMove.Beat(cluster, 2, epoch: 2, index: 150);
        OneMove.Beat(cluster, 2, epoch: 2, index: 150, members: [1, 2, 3, 4]);
        Shard.Move!.Phase.Should().Be(MovePhase.CatchingUp);

        foreach (var id in (ulong[])[1, 2, 3, 4, 4])
        {
            cluster.Do(OneMove.Report(id, epoch: 2, index: 150, leader: 4));
        }

        Shard.LeaderId.Should().Be(4);
        cluster.Current.IsComplete(Shard, 4).Should().BeTrue();
    }

    [Fact]
    public void Plan_ForAWorkerThatIsSilentForLong_KeepsItsReplica()
    {
        cluster.MarkDown(1);
        Report(index: 151, 2, 3);

        MovePlanner.Plan(cluster.Current).Should().BeEmpty("the worker's disk may hold a complete copy, and a removed member can never rejoin");
    }

    [Fact]
    public void Plan_ForALostDisk_ReplacesTheReplicaAtOnce()
    {
        cluster.Do(new DeclareDiskLost(1));
        Report(index: 151, 2, 3);

        var move = MovePlanner.Plan(cluster.Current).Should().ContainSingle().Subject;

        (move.Kind, move.SourceId).Should().Be((MoveKind.Repair, 1ul));
        cluster.Do(new StartMoves([move])).Should().Be(CommandOutcome.Accepted(1));
    }

    [Fact]
    public void Plan_ForALostDisk_MayUseTheNewWorkerAtTheOldAddress()
    {
        var threeWorkers = TestCluster.WithWorkers(3, new() { ShardsPerCollection = 1 });
        threeWorkers.Create("docs");
        threeWorkers.ReportLeaders();
        threeWorkers.Do(new DeclareDiskLost(3));
        threeWorkers.Register(3).Id.Should().Be(4);
        threeWorkers.Beat(4);

        var move = MovePlanner.Plan(threeWorkers.Current).Should().ContainSingle().Subject;

        (move.SourceId, move.TargetId).Should().Be((3ul, 4ul));
    }

    [Fact]
    public void Member_ThatMissedMoreThanTheLogKept_CountsAsIncomplete()
    {
        cluster.Register(3);
        Report(index: 300, 1, 2);
        cluster.UnixMs += 10_000;
        Report(index: 300, 1, 2, 3);

        cluster.Current.IsComplete(Shard, 3).Should().BeFalse();
        cluster.Current.IsComplete(Shard, 1).Should().BeTrue();
    }

    [Fact]
    public void Member_ThatRestartsTwiceAndMissesManyWritesTheSecondTime_CountsAsIncomplete()
    {
        cluster.Register(3);
        cluster.UnixMs += 10_000;
        Report(index: 0, 3);
        cluster.Current.IsComplete(Shard, 3).Should().BeTrue("the member missed no writes");

        cluster.Register(3);
        Report(index: 300, 1, 2);
        cluster.UnixMs += 10_000;
        Report(index: 300, 3);

        cluster.Current.IsComplete(Shard, 3).Should().BeFalse();
    }

    [Fact]
    public void Member_ThatMissesManyWritesDuringASlowStart_CountsAsIncomplete()
    {
        cluster.Register(3);
        cluster.UnixMs += 10_000;
        cluster.Beat(3);
        cluster.Current.IsComplete(Shard, 3).Should().BeTrue("nothing was written yet");

        Report(index: 300, 1, 2);
        Report(index: 300, 3);

        cluster.Current.IsComplete(Shard, 3).Should().BeFalse();
    }

    [Fact]
    public void Member_ThatHangsDuringManyWrites_CountsAsIncompleteWhenItResumes()
    {
        Report(index: 300, 1, 2);
        cluster.Do(new MarkHungReplicas([new HungReplicas(3, [1])]));
        Report(index: 300, 3);
        cluster.Do(new MarkHungReplicas([new HungReplicas(3, [])]));

        cluster.Current.IsComplete(Shard, 3).Should().BeFalse();
    }

    [Fact]
    public void Member_ThatHangsButHasTheOnlyCompleteCopy_StaysComplete()
    {
        cluster.Put(Shard with { CompleteCopies = [3] });
        Report(index: 300, 1, 2);
        cluster.Do(new MarkHungReplicas([new HungReplicas(3, [1])]));

        cluster.Current.IsComplete(Shard, 3).Should().BeTrue("an error is better than an answer from an empty replica");
    }

    [Fact]
    public void Member_ThatGotItsSnapshotFromAnEmptyLeader_CountsAsIncompleteDespiteFullSnapshots()
    {
        AnnounceFullSnapshots();
        cluster.UnixMs += 10_000;
        Report(index: 150);
        cluster.Put(Shard with { CompleteCopies = [1, 3] });
        Shard.LeaderId.Should().Be(2);

        cluster.Register(3, "", WorkerCapability.FullSnapshots);
        Report(index: 300, 1, 2);
        cluster.UnixMs += 10_000;
        Report(index: 300, 1, 2, 3);

        cluster.Current.IsComplete(Shard, 3).Should().BeFalse();
    }

    [Fact]
    public void Member_ThatMissedFewWrites_CountsAsCompleteAgain()
    {
        cluster.Register(3);
        Report(index: 200, 1, 2);
        cluster.Current.IsComplete(Shard, 3).Should().BeFalse("the driver does not know yet how many writes the member missed");
        cluster.UnixMs += 10_000;
        Report(index: 200, 1, 2, 3);

        cluster.Current.IsComplete(Shard, 3).Should().BeTrue();
    }

    [Fact]
    public void Route_WhileTheLeaderMayBeEmpty_UsesACompleteReplica()
    {
        cluster.Register(2);
        Report(index: 300, 1, 3);
        cluster.UnixMs += 10_000;
        Report(index: 300, 1, 2, 3);
        Shard.LeaderId.Should().Be(2);

        ShardRouter.RouteOf(cluster.Current, Shard).Shard.LeaderId.Should().Be(1);
    }

    [Fact]
    public void Route_WhileOnlyAPossiblyEmptyReplicaServes_UsesASilentCompleteReplica()
    {
        cluster.Register(2);
        Report(index: 300, 1, 3);
        cluster.UnixMs += 10_000;
        Report(index: 300, 1, 2, 3);
        cluster.Silence(1, 3);
        Report(index: 300, 2);

        ShardRouter.RouteOf(cluster.Current, Shard).Shard.LeaderId.Should().Be(1, "an error from worker 1 is better than missing results from worker 2");
        ShardRouter.Find(cluster.Current, cluster.Current.Collections.Values.Single(), "").Worker.Should().BeNull();
    }

    [Fact]
    public void Member_ThatHoldsAsManyVectorsAsTheOthers_CountsAsComplete()
    {
        cluster.Register(3);
        Report(index: 300, 1, 2);
        cluster.UnixMs += 10_000;
        ReportVectorCount(1, 290);
        ReportVectorCount(3, 150);
        cluster.Current.IsComplete(Shard, 3).Should().BeFalse();

        ReportVectorCount(3, 290);

        cluster.Current.IsComplete(Shard, 3).Should().BeTrue();
    }

    private void Report(ulong index, params ulong[] workers)
    {
        foreach (var id in workers.Length == 0 ? OneMove.Members : workers)
        {
            OneMove.Beat(cluster, id, epoch: 1, index);
        }
    }

    private void ReportVectorCount(ulong worker, long vectors) => cluster.Do(OneMove.Report(worker, epoch: 1, index: 300, leader: 2) with
    {
        ShardLoads = [new ShardLoad(1, vectors, 0)],
    });

    private void AnnounceFullSnapshots()
    {
        for (var number = 1; number <= 5; number++)
        {
            cluster.Register(number, "", WorkerCapability.FullSnapshots);
            cluster.Beat((ulong)number);
        }

        Report(index: 150);
    }
}
