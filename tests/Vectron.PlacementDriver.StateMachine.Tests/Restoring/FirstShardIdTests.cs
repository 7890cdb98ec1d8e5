using Vectron.PlacementDriver.Planning.Restoring;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Tests.Restoring;

/// <summary>Two clusters, and two histories of one cluster, never give out the same shard ids.</summary>
public sealed class FirstShardIdTests
{
    private const int FormerLevel = Level12.DistinctShardIds - 1;

    private static readonly RecordHeartbeat ForeignHeartbeat = TestCluster.Heartbeat(1) with { RunningShards = [7] };

    [Fact]
    public void FirstCollection_OfEachCluster_GetsAReadableIdOfItsOwn()
    {
        var firstIds = Enumerable.Range(1, 100).Select(uid => Create(StartCluster(uid), "docs")).ToArray();

        firstIds.Should().OnlyHaveUniqueItems()
            .And.OnlyContain(id => id % 1000 == 1 && id > 100_000_000 && id < 1 << 30);
        Create(StartCluster(uid: 1), "other").Should().Be(firstIds[0], "every node must choose the same id");
    }

    [Fact]
    public void LaterCollection_AlsoAfterARestart_ContinuesTheIds()
    {
        var cluster = StartCluster();
        var firstId = Create(cluster, "docs");
        cluster.Machine.Restore(SnapshotCodec.Read(new MemoryStream(RestoreSteps.Serialize(cluster.Current))));

        Create(cluster, "more", requestedId: 5).Should().Be(firstId + 1);
        cluster.Current.FirstShardId.Should().Be(firstId);
        cluster.Current.Workers.Keys.Should().Equal(1, 2, 3);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(7001)]
    public void FirstCollection_WithARequestedId_GetsIt(ulong id) =>
        Create(StartCluster(), "docs", requestedId: id).Should().Be(id);

    [Theory]
    [InlineData(0)]
    [InlineData(1 << 30)]
    public void RequestedId_OutOfBounds_IsInvalid(ulong id) =>
        new CreateCollection("docs", 4, Distance.Cosine) { FirstShardId = id }.Validate().Should()
            .EndWith("must be from 1 to 1073741823");

    [Fact]
    public void OlderCluster_AfterItsUpgrade_KeepsCountingFromOne()
    {
        var cluster = StartCluster(featureLevel: FormerLevel);
        Create(cluster, "docs").Should().Be(1);
        cluster.Apply(new RaiseFeatureLevel(Level12.DistinctShardIds));

        Create(cluster, "more").Should().Be(2);
    }

    [Fact]
    public void Restore_TakesTheBackupsFirstId()
    {
        var source = StartCluster();
        var firstId = Create(source, "docs");
        var cluster = RestoreSteps.CreateCluster();

        cluster.Restore(source.Current).IsAccepted.Should().BeTrue();

        cluster.Current.FirstShardId.Should().Be(firstId);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void WorkerWithALowerId_AlsoAfterAForcedFreeze_GetsNoList(bool isFreezeFirst)
    {
        var cluster = StartCluster();
        if (isFreezeFirst)
        {
            ForceFreezeToEnd(cluster);
        }

        Create(cluster, "docs").Should().BeGreaterThan(100_000_000);
        ForceFreezeToEnd(cluster);
        cluster.Apply(ForeignHeartbeat);

        cluster.Worker(1).AreAssignmentsWithheld.Should().BeTrue();
    }

    [Fact]
    public void SearchOnlyWorkerWithALowerId_GetsNoList()
    {
        var cluster = StartCluster();
        Create(cluster, "docs");
        var workerId = cluster.Register(4, "", "search_only").Id;

        cluster.Apply(ForeignHeartbeat with { WorkerId = workerId });

        cluster.Worker(workerId).AreAssignmentsWithheld.Should().BeTrue();
    }

    [Theory]
    [InlineData(7)]
    [InlineData(int.MaxValue)]
    public void ForeignHeartbeat_FollowedByThatOfItsIdsOwner_IsRefused(ulong shardId)
    {
        var cluster = StartCluster();
        var own = TestCluster.Heartbeat(1) with { RunningShards = [Create(cluster, "docs")] };
        var foreign = own with { RunningShards = [shardId] };

        cluster.Apply(foreign);
        cluster.Apply(own);

        cluster.ExplainLostShard(foreign).Should().Contain("which this cluster never created");
        cluster.ExplainLostShard(own).Should().BeNull();
    }

    [Fact]
    public void LateSignOfALostState_BlamesNoCollection()
    {
        var cluster = StartCluster();
        Create(cluster, "docs");

        cluster.Apply(ForeignHeartbeat with { WorkerId = 7 });
        cluster.Apply(ForeignHeartbeat with { WorkerId = 8 });

        LostState.Describe(cluster.Current)!.Value.Problem.Should().NotContain("foreign vectors");
    }

    [Fact]
    public void NewerBackup_IsSkippedOnceAndOnlyByTheNextCreation()
    {
        var cluster = StartCluster();
        var firstId = Create(cluster, "docs");
        var record = new RecordNewerBackup(NodeId: 1, NextWorkerId: 9, NextShardId: firstId + 50);

        cluster.Apply(record).IsAccepted.Should().BeTrue();
        cluster.Current.NextShardId.Should().Be(firstId + 1);
        record.IsNewsTo(cluster.Current).Should().BeFalse();
        var skippedId = Create(cluster, "next");
        cluster.Apply(record);

        skippedId.Should().BeGreaterThanOrEqualTo(firstId + 50 + EpochBump.Increment);
        cluster.Current.NextWorkerId.Should().BeGreaterThan(EpochBump.Increment);
        Create(cluster, "last").Should().Be(skippedId + 1);
        cluster.Apply(ForeignHeartbeat with { RunningShards = [firstId + 49] });
        cluster.Worker(1).AreAssignmentsWithheld.Should().BeTrue();
    }

    [Fact]
    public void ResetToBeforeTheFirstCollection_ChangesTheFirstId()
    {
        var cluster = StartCluster();
        var olderState = cluster.Current;
        var lostFirstId = Create(cluster, "docs");

        cluster.Machine.Restore(olderState);
        cluster.UnixMs++;

        Create(cluster, "docs").Should().NotBe(lostFirstId);
    }

    [Fact]
    public void NewerBackup_BelowItsLevelOrWithHugeIds_IsNotProposed()
    {
        LostState.PlanNewerBackupRecord(StartCluster().Current, 1, 5, 50).Should().NotBeNull();
        LostState.PlanNewerBackupRecord(StartCluster().Current, 1, 5, uint.MaxValue).Should().BeNull();
        LostState.PlanNewerBackupRecord(StartCluster(featureLevel: FormerLevel).Current, 1, 5, 50).Should().BeNull();
    }

    private static TestCluster StartCluster(int uid = 1, int featureLevel = FeatureLevels.Newest)
    {
        var cluster = new TestCluster(featureLevel);
        var settings = ClusterSettings.Default with { ShardsPerCollection = 1 };
        cluster.Apply(new InitializeCluster(new ClusterIdentity(1, $"{uid:x32}"), settings));
        for (var number = 1; number <= 3; number++)
        {
            cluster.SendHeartbeat(cluster.Register(number).Id);
        }

        return cluster;
    }

    // Returns the id of the collection's shard.
    private static ulong Create(TestCluster cluster, string name, ulong? requestedId = null)
    {
        var outcome = cluster.Apply(new CreateCollection(name, 4, Distance.Cosine) { FirstShardId = requestedId });
        outcome.IsAccepted.Should().BeTrue(outcome.Message);
        return cluster.Current.Collections[name].Routes.ShardIds.Single();
    }

    private static void ForceFreezeToEnd(TestCluster cluster)
    {
        cluster.Apply(new DeclareRestore(""));
        cluster.Apply(new LeaveFreeze(Force: true)).IsAccepted.Should().BeTrue();
    }
}
