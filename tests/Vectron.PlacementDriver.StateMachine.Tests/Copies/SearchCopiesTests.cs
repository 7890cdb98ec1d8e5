using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Copies;

/// <summary>Tests when search-only worker 4 is in the route of a shard on workers 1, 2 and 3.</summary>
public sealed class SearchCopiesTests
{
    private TestCluster cluster = TestCluster.WithWorkers(3, new() { ShardsPerCollection = 1 });

    private bool IsRouted => ShardRouter.GetRoute(cluster.Current, cluster.Shard(1)).Targets.Any(worker => worker.Id == 4);

    private IEnumerable<ulong> RoutedShardIds => cluster.Current.Shards.Values
        .Where(shard => ShardRouter.GetRoute(cluster.Current, shard).Targets.Any(worker => worker.Id == 4))
        .Select(shard => shard.Id);

    private string? Problem => HealthReport.Of(cluster.Current).Findings.SingleOrDefault(finding => finding.CheckName == "search-only")?.Problem;

    [Fact]
    public void Worker_ThatJoinsBeforeTheFirstWrite_IsRoutedOnceAReplicaHasReportedNoWrite()
    {
        cluster.CreateCollection("docs");
        Report(index: 0);
        Start();
        Scrub();
        IsRouted.Should().BeFalse("a write may not have been reported yet");

        LetItConnect();
        Report(index: 150);

        IsRouted.Should().BeTrue();
    }

    [Fact]
    public void FirstWrites_BeforeTheWorkerCanHaveHeardOfTheLeader_LeaveItsCopyOut()
    {
        Start();
        cluster.CreateCollection("docs");
        cluster.UnixMs += 10_000;
        Report(index: 0);
        SendSearchOnlyHeartbeat();
        Scrub();
        (IsRouted, Problem).Should().Be((false, null));

        Report(index: 150);

        IsRouted.Should().BeFalse();
        Problem.Should().Contain("may have missed writes to shard 1");
    }

    [Fact]
    public void Worker_ThatJoinsAfterTheFirstWrite_IsRoutedOnlyOnceConfirmed()
    {
        cluster.CreateCollection("docs");
        Report(index: 150);
        Start();
        Report(index: 160);
        Scrub();
        IsRouted.Should().BeFalse();
        Problem.Should().Contain("may have missed writes to shard 1");

        cluster.Apply(CreateConfirmation()).IsAccepted.Should().BeTrue();

        IsRouted.Should().BeTrue();
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(4, false)]
    [InlineData(2, true)]
    [InlineData(4, true)]
    public void Restart_AfterTheFirstWrite_TakesTheCopyOutOfTheRoute(int restartedId, bool wasConfirmed)
    {
        StartBeforeFirstWrite();
        if (wasConfirmed)
        {
            Start();
            cluster.Apply(CreateConfirmation());
        }

        Scrub();
        IsRouted.Should().BeTrue();
        var confirmation = CreateConfirmation();

        Restart(restartedId);
        Report(index: 0);
        Scrub();

        IsRouted.Should().BeFalse();
        cluster.Apply(confirmation).Reason.Should().Be(RejectionReason.Outdated);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    public void Restart_BeforeTheFirstWrite_DoesNoHarm(int restartedId)
    {
        Start();
        cluster.CreateCollection("docs");
        Report(index: 0);

        Restart(restartedId);
        LetItConnect();
        LetItConnect();
        Report(index: 150);
        SendSearchOnlyHeartbeat();
        Scrub();

        IsRouted.Should().BeTrue();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Upgrade_KeepsTheWorkerInTheRoute_UnlessAReplicaHasRestarted(bool hasRestarted)
    {
        cluster = TestCluster.WithWorkers(3, new() { ShardsPerCollection = 1 }, Level4.SearchCopies - 1);
        StartBeforeFirstWrite();
        if (hasRestarted)
        {
            Restart(2);
        }

        IsRouted.Should().BeTrue();

        cluster.Apply(new RaiseFeatureLevel(Level4.SearchCopies));

        IsRouted.Should().Be(!hasRestarted);
    }

    [Fact]
    public void Worker_ThatWasRemovedAndReturns_IsNotRouted()
    {
        cluster.CreateCollection("docs");
        Report(index: 150);
        Start();
        cluster.Apply(CreateConfirmation()).IsAccepted.Should().BeTrue();
        cluster.Apply(new RemoveWorker(4)).IsAccepted.Should().BeTrue();

        Start();
        Scrub();

        IsRouted.Should().BeFalse();
    }

    [Fact]
    public void Backfill_ExemptsALateWorker_ButNotADrainingOne()
    {
        cluster.CreateCollection("docs");
        Report(index: 150);
        Start(WorkerCapability.Backfill);
        Restart(2);
        (IsRouted, Problem).Should().Be((true, null));

        cluster.Apply(new DrainWorker(4)).IsAccepted.Should().BeTrue();

        IsRouted.Should().BeFalse();
    }

    [Fact]
    public void Worker_IsInNoRoute_UntilOneShardHasPassedAScrubSinceItsStart()
    {
        StartBeforeFirstWrite();
        cluster.CreateCollection("unwritten");
        SendSearchOnlyHeartbeat();
        RoutedShardIds.Should().BeEmpty();
        Problem.Should().EndWith("is in no route until a scrub has found a sample complete on it");

        Scrub();
        RoutedShardIds.Should().Equal(1, 2);
        Problem.Should().BeNull();

        Start();
        cluster.CreateCollection("later");
        SendSearchOnlyHeartbeat();
        RoutedShardIds.Should().BeEmpty();
    }

    [Fact]
    public void Scrub_ThatFindsVectorsMissing_OpensNoOtherRoute()
    {
        StartBeforeFirstWrite();
        cluster.CreateCollection("unwritten");
        SendSearchOnlyHeartbeat();

        Scrub(new CopyFinding(4, CopyVerdict.Lacking, HeldPercent: 0));
        Scrub(new CopyFinding(4, CopyVerdict.None, HeldPercent: 99));
        RoutedShardIds.Should().BeEmpty();

        Scrub(new CopyFinding(4, CopyVerdict.None, HeldPercent: 100));
        RoutedShardIds.Should().Equal(2);
    }

    [Fact]
    public void EmptySampleOrScrubWithoutAResultOrConfirmationAlone_OpensNoRoute()
    {
        StartBeforeFirstWrite();

        cluster.Apply(new RecordScrub([new ScrubbedShard(1, 1, [1, 2, 3], [], CreateResult())]));
        cluster.Apply(new RecordScrub([new ScrubbedShard(1, 1, [1, 2, 3, 4], [])]));
        cluster.Apply(CreateConfirmation()).IsAccepted.Should().BeTrue();

        IsRouted.Should().BeFalse();
    }

    [Fact]
    public void Scrub_ThatBeganBeforeTheWorkersStart_OpensNoRoute()
    {
        StartBeforeFirstWrite();
        var result = CreateResult();
        Start();
        cluster.CreateCollection("later");
        SendSearchOnlyHeartbeat();

        cluster.Apply(new RecordScrub([new ScrubbedShard(1, 1, [1, 2, 3, 4], [], result)]));

        RoutedShardIds.Should().BeEmpty();
    }

    [Fact]
    public void Upgrade_ForgetsAScrubThatMayHaveFailed()
    {
        cluster = TestCluster.WithWorkers(3, new() { ShardsPerCollection = 1 }, Level12.CheckedSearchCopies - 1);
        StartBeforeFirstWrite();
        cluster.CreateCollection("unwritten");
        SendSearchOnlyHeartbeat();
        RoutedShardIds.Should().Equal(1, 2);
        Scrub(new CopyFinding(4, CopyVerdict.Lacking, HeldPercent: 0));
        cluster.Worker(4).WasScrubbed.Should().BeTrue();

        cluster.Apply(new RaiseFeatureLevel(Level12.CheckedSearchCopies));

        RoutedShardIds.Should().BeEmpty();
    }

    [Fact]
    public void Restore_ForgetsTheScrub_BecauseTheWorkerMayHaveRestarted()
    {
        StartBeforeFirstWrite();
        Scrub();
        var restored = RestoreSteps.CreateCluster();

        restored.Restore(cluster.Current with { Identity = RestoreSteps.NewIdentity }).IsAccepted.Should().BeTrue();

        restored.Worker(4).WasScrubbed.Should().BeNull();
    }

    private ScrubResult CreateResult(params CopyFinding[] findings) =>
        new(cluster.Current.Revision, AppliedIndex: 150, [.. findings], []);

    private void Scrub(params CopyFinding[] findings) =>
        cluster.Apply(new RecordScrub([new ScrubbedShard(1, 1, [1, 2, 3, 4], [], CreateResult(findings))]));

    private void StartBeforeFirstWrite()
    {
        Start();
        cluster.CreateCollection("docs");
        Report(index: 0);
        LetItConnect();
        Report(index: 150);
        SendSearchOnlyHeartbeat();
    }

    private void LetItConnect()
    {
        cluster.UnixMs += 6_000;
        Report(index: 0);
    }

    private void Start(params string[] capabilities)
    {
        cluster.UnixMs += 1_000;
        cluster.Register(4, "", [WorkerCapability.SearchOnly, .. capabilities]);
        SendSearchOnlyHeartbeat();
    }

    private void Restart(int workerId)
    {
        if (workerId == 4)
        {
            Start();
            return;
        }

        cluster.UnixMs += 1_000;
        cluster.Register(workerId);
    }

    private void SendSearchOnlyHeartbeat() => cluster.Apply(TestCluster.Heartbeat(4) with { RunningShards = [.. cluster.Current.Shards.Keys] });

    private void Report(ulong index)
    {
        for (ulong id = 1; id <= 3; id++)
        {
            MoveScenario.SendHeartbeat(cluster, id, cluster.Shard(1).Epoch, index);
        }
    }

    private ConfirmCopies CreateConfirmation() => new(4, cluster.Current.Revision, [new CheckedShard(1, cluster.Shard(1).Epoch)]);
}
