using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Freezing;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Restoring;
using Vectron.PlacementDriver.Domain.Serialization;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Tests.Restoring;
using Vectron.PlacementDriver.Domain.Tests.Serialization;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Domain.Tests.Copies;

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

        restored.Apply(new DeclareDiskLost(3));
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

    [Fact]
    public void BackupOmissions_NameOnlyWhatTheStateHasAndTheFormatLacks()
    {
        BackupOmissions.Describe(fixture.State, formatLevel: 1).Should().BeEmpty();
        fixture.MarkIncomplete(3);
        fixture.Cluster.Apply(new SetDeleteProtection("docs", IsProtected: true));
        Record(fixture.Cluster, checkedIds: [2], poorIds: [2]);

        const string Indexes = "the record of poor indexes in 1 shard";
        const string Kinds = "the kinds of marks and doubts in 1 shard";
        BackupOmissions.Describe(fixture.State, formatLevel: 2).Should().Equal(
            "the marks on incomplete copies in 1 shard", "the delete protection of 1 collection", Indexes, Kinds);
        BackupOmissions.Describe(fixture.State, formatLevel: 3).Should().Equal(Indexes, Kinds);
        BackupOmissions.Describe(fixture.State, formatLevel: 4).Should().Equal(Kinds);
        BackupOmissions.Describe(fixture.State, formatLevel: 5).Should().BeEmpty();
    }

    [Fact]
    public void BackupOmissions_NameEveryChangedSettingOfALaterLevel()
    {
        foreach (var setting in SettingCatalog.All.Where(setting => setting.SinceFeatureLevel > FeatureLevels.First))
        {
            var settings = setting.WithValue(ClusterSettings.Default, setting.Highest);
            var state = PlacementSnapshot.Empty with { FeatureLevel = FeatureLevels.Newest, Settings = settings };
            var level = setting.SinceFeatureLevel;

            BackupOmissions.Describe(state, level - 1).Should().Equal($"the setting {setting.Name}");
            BackupOmissions.Describe(state, level).Should().BeEmpty();
        }
    }

    private static void Record(TestCluster cluster, ImmutableArray<ulong> checkedIds, ImmutableArray<ulong> poorIds) =>
        cluster.Apply(new RecordScrub([new ScrubbedShard(1, cluster.Shard(1).Epoch, checkedIds, poorIds)])).IsAccepted.Should().BeTrue();

    private static IEnumerable<string> GetChecks(TestCluster cluster) => HealthReport.Of(cluster.Current).Findings.Select(finding => finding.CheckName);
}
