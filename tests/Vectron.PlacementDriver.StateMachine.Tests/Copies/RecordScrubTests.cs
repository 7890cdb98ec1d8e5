using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Copies;

/// <summary>Tests poor indexes, the request for a scrub after a restore, and what older backup formats drop.</summary>
public sealed class RecordScrubTests
{
    private readonly SingleShardFixture fixture = new();

    [Fact]
    public void PoorIndex_LeavesTheRouteAndCannotBeConfirmed_ButStillCountsAsACopy()
    {
        Record(fixture.Cluster, checkedIds: [1, 2, 3], poorIds: [2]);

        fixture.RouteTargets.Should().Equal(1, 3);
        ShardTally.Of(fixture.State, fixture.Shard).Health.Should().Be(ShardHealth.Full);
        GetChecks(fixture.Cluster).Should().Contain("index-poor");
        fixture.Cluster.Apply(fixture.CreateConfirmation(2)).Reason.Should().Be(RejectionReason.FailedPrecondition);
        SnapshotCodec.Read(new MemoryStream(SampleSnapshot.Serialize(fixture.State))).Should().BeEquivalentTo(fixture.State);
    }

    [Fact]
    public void PoorIndex_EndsOnlyWithAScrubThatChecksTheReplica()
    {
        Record(fixture.Cluster, checkedIds: [1, 2, 3], poorIds: [2]);
        var confirmation = fixture.CreateConfirmation(2);

        Record(fixture.Cluster, checkedIds: [1, 3], poorIds: []);
        fixture.RouteTargets.Should().Equal(1, 3);

        Record(fixture.Cluster, checkedIds: [1, 2, 3], poorIds: []);
        fixture.RouteTargets.Should().Equal(1, 2, 3);
        fixture.Cluster.Apply(confirmation).IsAccepted.Should().BeTrue("the scrub of 'confirm' itself may find the index good again");
    }

    [Fact]
    public void PoorIndex_RanksAboveSilentAndIncompleteReplicas()
    {
        Record(fixture.Cluster, checkedIds: [1, 2, 3], poorIds: [2]);
        fixture.MarkIncomplete(1);
        fixture.Cluster.MarkUnhealthy(3);

        fixture.RouteTargets.Should().Equal(2);
    }

    [Fact]
    public void Restore_AsksForAScrub_UntilOneHasReachedEveryReplicaThatHasItsDisk()
    {
        GetChecks(fixture.Cluster).Should().NotContain("scrub-due");
        var restored = RestoreSteps.CreateCluster();
        restored.Restore(fixture.State with { Identity = new ClusterIdentity(7, new string('7', 32)) }).IsAccepted.Should().BeTrue();
        GetChecks(restored).Should().Contain("scrub-due");
        restored.Apply(new LeaveFreeze(Force: true));

        Record(restored, checkedIds: [1, 2], poorIds: []);
        GetChecks(restored).Should().Contain("scrub-due");

        restored.Apply(new DeclareDiskLost(3) { Force = true });
        Record(restored, checkedIds: [1, 2], poorIds: []);
        GetChecks(restored).Should().NotContain("scrub-due");
        SnapshotCodec.Read(new MemoryStream(SampleSnapshot.Serialize(restored.Current))).Shards[1].NeedsScrub.Should().BeFalse();

        restored.Apply(new DeclareRestore(""));
        restored.Apply(new LeaveFreeze(Force: true));
        GetChecks(restored).Should().Contain("scrub-due");
    }

    [Fact]
    public void RecordScrub_WithAPoorIndexThatWasNotChecked_IsInvalid() =>
        fixture.Cluster.Apply(new RecordScrub([new ScrubbedShard(1, 1, [1], [2])])).Reason.Should().Be(RejectionReason.InvalidArgument);

    private static void Record(TestCluster cluster, ImmutableArray<ulong> checkedIds, ImmutableArray<ulong> poorIds) =>
        cluster.Apply(new RecordScrub([new ScrubbedShard(1, cluster.Shard(1).Epoch, checkedIds, poorIds)])).IsAccepted.Should().BeTrue();

    private static IEnumerable<string> GetChecks(TestCluster cluster) => HealthReport.Of(cluster.Current).Findings.Select(finding => finding.CheckName);
}
