using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Tests.Copies;

/// <summary>
/// Guesses steer routes, but only facts allow a removal. The cluster has six workers. Its only shard starts on workers
/// 1, 2 and 3, and worker 2 leads it.
/// </summary>
public sealed class ProvenRemovalTests
{
    private TestCluster cluster = CreateCluster(FeatureLevels.Newest);

    private Shard Shard => cluster.Shard(1);

    [Theory]
    [InlineData(74, true)]
    [InlineData(127, false)]
    public void NewReplica_OfAShortLog_IsNeverProven(ulong configChangeId, bool isProbablyComplete)
    {
        cluster = CreateCluster(Level4.ProvenRemovals);
        Report(index: 70, 1, 2, 3);

        AddReplica(sourceId: 0, targetId: 4, index: 70, configChangeId);

        (Replica(4).IsCredible, Replica(4).IsProven).Should().Be((isProbablyComplete, false));
    }

    [Fact]
    public void NewReplica_OfAWrittenShard_IsLateEvenIfTheLogIsShort()
    {
        AddReplica(sourceId: 0, targetId: 4, index: 70);

        (Replica(4).Reason, Replica(4).IsCredible).Should().Be((CopyReason.Late, false));
    }

    [Fact]
    public void NewReplica_ThatJoinedAnUnwrittenShard_ReplacesTheSource()
    {
        AddReplica(sourceId: 1, targetId: 4, index: 0);

        Report(index: 0, 3, 4, 2);

        Replica(4).IsProven.Should().BeTrue();
        Shard.Replicas.Should().Equal(2, 3, 4);
    }

    [Fact]
    public void NewReplica_WhenTheFirstWriteCameBeforeItJoined_IsRolledBack()
    {
        AddReplica(sourceId: 1, targetId: 4, index: 10);
        Report(index: 10, 1, 3, 4, 2);
        MoveObstacle.Find(cluster.Current, Shard)!.ToString().Should().Contain("worker 4 is not known");

        cluster.UnixMs = Shard.Move!.DeadlineUnixMs;
        cluster.Apply(new ReviewMoves([1]));
        Report(index: 10, 1, 3, 4, 2);

        Shard.Replicas.Should().Equal(1, 2, 3);
    }

    [Theory]
    [InlineData(70, true)]
    [InlineData(71, false)]
    public void RestartedReplica_KeepsItsProofOnlyIfItMissedNoWrite(ulong index, bool isProven)
    {
        cluster = CreateCluster(Level4.ProvenRemovals);
        Report(index: 70, 1, 2, 3);

        Restart(3, index);

        (Replica(3).IsCredible, Replica(3).IsProven).Should().Be((true, isProven));
        FindingNames().Contains("copies-unproven").Should().Be(!isProven);
    }

    [Fact]
    public void Trim_RemovesUnprovenReplicasFirst()
    {
        cluster = CreateCluster(Level4.ProvenRemovals);
        Report(index: 70, 1, 2, 3);
        Restart(2, index: 71);

        SetFactor(1);

        MovePlanner.Plan(cluster.Current).Should().ContainSingle().Which.SourceId.Should().Be(2);
    }

    [Fact]
    public void Trim_WithoutEnoughProvenReplicas_WaitsForAConfirmation()
    {
        cluster = CreateCluster(Level4.ProvenRemovals);
        Report(index: 70, 1, 2, 3);
        Restart(1, index: 71);
        Restart(2, index: 72);
        Restart(3, index: 73);

        SetFactor(1);

        StartMove(MoveKind.Trim, sourceId: 1, targetId: 0).Message.ToString().Should()
            .Contain("0 of the 1 complete copies");
        cluster.Apply(new ConfirmCopies(3, cluster.Current.Revision, [new CheckedShard(1, Shard.Epoch)])).IsAccepted.Should().BeTrue();
        StartMove(MoveKind.Trim, sourceId: 1, targetId: 0).IsAccepted.Should().BeTrue();
    }

    [Fact]
    public void Trim_WaitsUntilAMajorityOfTheRemainingMembersHasReported()
    {
        SetFactor(1);
        cluster.UnixMs += 12_000;
        StartMove(MoveKind.Trim, sourceId: 1, targetId: 0);

        Report(index: 0, 1, 2);
        MoveObstacle.Find(cluster.Current, Shard)!.ToString().Should().StartWith("only 1 of the 2 members");

        Report(index: 0, 3, 2);
        Shard.Replicas.Should().Equal(2, 3);
    }

    [Theory]
    [InlineData(70, 1_400, true)]
    [InlineData(70, 1_399, false)]
    [InlineData(90, 1_400, false)]
    public void VectorCount_AtLevel12_ProvesOnlyIfItIsEqualAtTheSameIndex(ulong index, long vectorCount, bool isProven)
    {
        cluster = CreateCluster(Level13.ComparedCounts - 1);
        AddReplica(sourceId: 0, targetId: 4, index: 70);
        ReportVectorCount(2, index: 70, 1_400);

        ReportVectorCount(4, index, vectorCount);

        Replica(4).IsProven.Should().Be(isProven);
    }

    [Fact]
    public void VectorCount_OfZero_ProvesNothing()
    {
        AddReplica(sourceId: 0, targetId: 4, index: 5_000);

        ReportVectorCount(2, index: 5_000, vectorCount: 0);
        ReportVectorCount(4, index: 5_000, vectorCount: 0);

        Replica(4).IsCredible.Should().BeFalse("workers that report only a query rate send a count of 0");
    }

    [Fact]
    public void SilentSource_StaysIfItsReplacementHasJoinedWithoutProof()
    {
        cluster = CreateCluster(FeatureLevels.Newest, WorkerCapability.FullSnapshots);
        AddReplica(sourceId: 1, targetId: 4, index: 150);
        cluster.SetReasons(1, CopyReason.Late, 4);
        cluster.SetShard(Shard with { Move = Shard.Move! with { SentVectors = false } });

        cluster.MarkUnhealthy(1);
        Report(index: 150, 3, 4, 2);

        Shard.Replicas.Should().Contain(1);
    }

    [Theory]
    [InlineData(false, false, false)]
    [InlineData(false, true, false)]
    [InlineData(true, false, true)]
    public void Upgrade_KeepsOnlyProofsThatCannotRestOnAShortLog(bool hadFullSnapshots, bool getsFullSnapshots, bool isProven)
    {
        cluster = CreateCluster(Level3.MarkedCopies, hadFullSnapshots ? [WorkerCapability.FullSnapshots] : []);
        AddReplica(sourceId: 0, targetId: 4, index: 70);
        for (var number = 1; number <= 4 && getsFullSnapshots; number++)
        {
            Restart(number, index: 70, WorkerCapability.FullSnapshots);
        }

        cluster.Apply(new RaiseFeatureLevel(Level4.ProvenRemovals));

        (Replica(1).IsProven, Replica(4).IsCredible, Replica(4).IsProven).Should().Be((true, true, isProven));
        FindingNames().Contains("copies-unproven").Should().Be(!isProven);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Upgrade_DuringAMoveWithFullSnapshots_ProvesTheTargetOnlyIfItsSenderIsProven(bool isLeaderInitialMember)
    {
        cluster = CreateCluster(Level3.MarkedCopies, WorkerCapability.FullSnapshots);
        Restart(3, index: 70, WorkerCapability.FullSnapshots);
        AddReplica(sourceId: 1, targetId: 4, index: 70);
        cluster.SetShard(Shard with { BootstrapMembers = isLeaderInitialMember ? [1, 2, 3] : [1, 3, 5] });

        cluster.Apply(new RaiseFeatureLevel(Level4.ProvenRemovals));

        (Replica(4).IsProven, Shard.Move!.SentVectors).Should().Be((isLeaderInitialMember, isLeaderInitialMember));
    }

    [Fact]
    public void DrainedWorker_WhoseFormerShardHasNoProvenReplica_IsToldToKeepItsDisk()
    {
        cluster.Apply(new DrainWorker(6));
        DrainedWorkerAdvice().Should().Contain("empty its data directory");

        cluster.SetReasons(1, CopyReason.Doubt, 1, 2, 3);
        cluster.SetShard(Shard with { FormerHosts = [new FormerHost(6, "", WasMember: true, 0)] });

        DrainedWorkerAdvice().Should().Contain("may be the last copy").And.NotContain("empty");

        string DrainedWorkerAdvice() => HealthReport.Of(cluster.Current).Findings.Single(finding => finding.CheckName == "worker-drained").Advice;
    }

    [Theory]
    [InlineData("full_snapshots", false)]
    [InlineData("gpu", true)]
    public void LostLeader_IsReportedAsARiskOfEmptyReplicas_OnlyIfItsSuccessorMayLackVectors(string capability, bool isReported)
    {
        cluster = CreateCluster(FeatureLevels.Newest, capability);
        Report(index: 150, 1, 2, 3);

        cluster.MarkDown(Shard.LeaderId);

        FindingNames().Contains("copies").Should().Be(isReported);
    }

    private static TestCluster CreateCluster(int featureLevel, params string[] capabilities)
    {
        var created = TestCluster.WithWorkers(0, new() { ShardsPerCollection = 1 }, featureLevel);
        created.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        created.Apply(new UpdateSettings([new SettingValue("route_grace_ms", 0)]));
        for (var number = 1; number <= 6; number++)
        {
            created.Register(number, "", capabilities);
            created.SendHeartbeat((ulong)number);
        }

        created.UnixMs += 1_000;
        created.CreateCollection("docs");
        created.UnixMs += created.Current.Settings.CatchUpIdleMs;
        foreach (var id in MoveScenario.InitialMembers)
        {
            MoveScenario.SendHeartbeat(created, id, epoch: 1);
        }

        return created;
    }

    private Replica Replica(ulong workerId) => cluster.Current.GetReplica(Shard, workerId);

    private string[] FindingNames() => [.. HealthReport.Of(cluster.Current).Findings.Select(finding => finding.CheckName)];

    private void SetFactor(int factor) =>
        cluster.Apply(new SetCollectionPlacement("docs", factor, CollectionPlacement.Default, Forced: false))
            .IsAccepted.Should().BeTrue();

    private CommandOutcome StartMove(MoveKind kind, ulong sourceId, ulong targetId) =>
        cluster.Apply(new StartMoves([new MoveStart(1, kind, sourceId, targetId, Shard.Epoch, CodedMessage.FromText("why"))]));

    private void Report(ulong index, params ulong[] workerIds)
    {
        foreach (var id in workerIds)
        {
            MoveScenario.SendHeartbeat(cluster, id, Shard.Epoch, index);
        }
    }

    private void ReportVectorCount(ulong workerId, ulong index, long vectorCount) =>
        cluster.Apply(MoveScenario.CreateHeartbeat(workerId, Shard.Epoch, index, leader: 2) with { ShardLoads = [new ShardLoad(1, vectorCount, 0)] });

    // Restarts a worker. The others reach the given index meanwhile.
    private void Restart(int number, ulong index, params string[] capabilities)
    {
        cluster.UnixMs += 1_000;
        cluster.Register(number, "", capabilities);
        Report(index, [.. Shard.Replicas.Remove((ulong)number)]);
        cluster.UnixMs += 10_000;
        Report(index, [.. Shard.Replicas]);
    }

    // Runs a move until its target has caught up.
    private void AddReplica(ulong sourceId, ulong targetId, ulong index, ulong configChangeId = 7)
    {
        StartMove(sourceId == 0 ? MoveKind.FillUp : MoveKind.Drain, sourceId, targetId).IsAccepted.Should().BeTrue();
        Report(index, 1, 3, targetId, 2, 2);
        MoveScenario.SendHeartbeat(cluster, 2, Shard.Epoch, index, members: [.. Shard.Replicas], configChangeId);
        Report(index, targetId);
        cluster.UnixMs += cluster.Current.Settings.CatchUpWaitMs;
        Report(index, targetId);

        // A move without a source has nothing to remove, so it has ended.
        MovePhase? expectedPhase = sourceId == 0 ? null : MovePhase.RemovalDue;
        (Shard.Move?.Phase).Should().Be(expectedPhase);
        Shard.Replicas.Should().Contain(targetId);
    }
}
