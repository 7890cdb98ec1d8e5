using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Legacy;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Tests.Copies;

/// <summary>Checks the rules about copies when a worker, a collection or a record is missing from the state.</summary>
public sealed class MissingFactsTests
{
    private const ulong UnknownWorkerId = 99;

    private readonly TestCluster cluster = TestCluster.WithOneShard();

    [Theory]
    [InlineData(UnknownWorkerId, "docs", 1UL)]
    [InlineData(1UL, "deleted", 1UL)]
    [InlineData(1UL, "docs", EpochBump.Increment)]
    public void Replica_WithUnknownPast_HasNotRunSinceCreation(ulong workerId, string collection, ulong epoch)
    {
        var shard = cluster.Shard(1) with { Collection = collection, Epoch = epoch };

        var replica = cluster.Current.GetReplica(shard, workerId);

        replica.HasWorkerRunSinceCreation.Should().BeFalse();
        Level4Progress.HasWorkerRunSinceCreation(replica).Should().BeFalse();
    }

    [Fact]
    public void IsNew_ShardOfADeletedCollection_IsFalse()
    {
        cluster.Current.IsNew(cluster.Shard(1)).Should().BeTrue();
        cluster.Current.IsNew(cluster.Shard(1) with { Collection = "deleted" }).Should().BeFalse();
    }

    [Fact]
    public void HaveAllFullSnapshots_IgnoresUnknownAndRetiredWorkers()
    {
        var shard = cluster.Shard(1) with { Replicas = [1, UnknownWorkerId] };
        CopyProof.HaveAllFullSnapshots(cluster.Current, shard).Should().BeFalse();

        var workers = cluster.Current.Workers.SetItem(1, cluster.Worker(1) with { RetiredSinceUnixMs = 1 });

        CopyProof.HaveAllFullSnapshots(cluster.Current with { Workers = workers }, shard).Should().BeTrue();
    }

    [Fact]
    public void ConfirmCopies_WithoutHistory_IsOutdatedAtLevel12()
    {
        cluster.ReportLeaders();
        cluster.Machine.Restore(cluster.Current with { History = HistoryLedger.Empty, FeatureLevel = 12 });

        Confirm().Reason.Should().Be(RejectionReason.Outdated);
    }

    [Fact]
    public void WithoutOutdatedReadings_ScrubWithoutResult_KeepsAllReadings()
    {
        cluster.ReportLeaders();
        Confirm().IsAccepted.Should().BeTrue();
        var scrubbed = new ScrubbedShard(1, 1, CheckedWorkerIds: [1, 2], PoorIndexWorkerIds: [1]);

        new RecordScrub([scrubbed]).WithoutOutdatedReadings(cluster.Current).Shards.Should().Equal(scrubbed);
    }

    [Fact]
    public void Without_ScrubWithoutResult_DropsTheWorker()
    {
        var rest = new ScrubbedShard(1, 1, CheckedWorkerIds: [1, 2], PoorIndexWorkerIds: [1]).Without(1);

        rest.CheckedWorkerIds.Should().Equal(2UL);
        rest.PoorIndexWorkerIds.Should().BeEmpty();
        rest.Result.Should().BeNull();
    }

    [Fact]
    public void WasCompared_WithoutSurplusRecord_AcceptsAnyComparison()
    {
        var scrub = new ScrubRecord { ComparedIds = [1, 2, 3], ComparedRevision = 1 };

        SurplusRule.WasCompared(cluster.Current, cluster.Shard(1)).Should().BeFalse();
        SurplusRule.WasCompared(cluster.Current, cluster.Shard(1) with { Scrub = scrub }).Should().BeTrue();
    }

    [Fact]
    public void GetProvenIds_WithoutListOfProofs_DependsOnLevelAndRestores()
    {
        var level3 = cluster.Current with { FeatureLevel = Level4.ProvenRemovals - 1 };
        var level4 = cluster.Current with { FeatureLevel = Level4.ProvenRemovals };
        var shard = cluster.Shard(1) with { BootstrapMembers = [1, 2], CompleteCopies = [2, 3] };

        shard.GetProvenIds(level3).Should().Equal(2UL, 3UL);
        shard.GetProvenIds(level4).Should().Equal(2UL);
        (shard with { Epoch = EpochBump.Increment }).GetProvenIds(level4).Should().BeEmpty();
        (shard with { CompleteCopies = null }).GetProvenIds(level4).Should().Equal(1UL, 2UL);
    }

    [Theory]
    [InlineData(1UL, "docs", true)]
    [InlineData(1UL, "deleted", false)]
    [InlineData(UnknownWorkerId, "docs", false)]
    public void UpgradeToLevel4_WithoutHistory_ProvesOnlyWorkersOlderThanTheShard(
        ulong workerId, string collection, bool isProven)
    {
        var old = TestCluster.WithOneShard(1, Level4.ProvenRemovals);
        var shard = old.Shard(1) with { Epoch = 2, Collection = collection };
        old.SetShard(shard with { Replicas = [workerId], CompleteCopies = [workerId] });
        var worker = old.Worker(1) with { Capabilities = [WorkerCapability.FullSnapshots], RegisteredUnixMs = 1 };
        var workers = old.Current.Workers.SetItem(1, worker);
        var state = old.Current with { Workers = workers, History = HistoryLedger.Empty };
        var draft = new PlacementDraft(state, old.UnixMs);

        Level3Copies.ConvertToLevel4(draft);

        draft.FindShard(1)!.ProvenCopies.HasValue.Should().Be(isProven);
    }

    private CommandOutcome Confirm() =>
        cluster.Apply(new ConfirmCopies(1, cluster.Current.Revision, [new CheckedShard(1, cluster.Shard(1).Epoch)]));
}
