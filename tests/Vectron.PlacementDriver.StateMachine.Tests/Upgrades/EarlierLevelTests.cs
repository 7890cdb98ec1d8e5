using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Tests.Upgrades;

/// <summary>Pins decisions of released feature levels that the recorded histories do not reach.</summary>
public sealed class EarlierLevelTests
{
    [Theory]
    [InlineData(MessageCode.MembersNotHeardSinceMove, 4)]
    [InlineData(MessageCode.SecondVoterAlone, 5)]
    public void Message_BelowTheLevelOfItsCode_IsStoredAsText(object code, int level)
    {
        var message = ((MessageCode)code).With(1, 2, 3);

        message.ToFeatureLevel(level - 1).Text.Should().Be(message.ToString());
        message.ToFeatureLevel(level).Code.Should().Be(message.Code);
    }

    [Fact]
    public void StartMoves_RequiredLevel_DependsOnWhatItCarries()
    {
        var withoutReason = new MoveStart(1, MoveKind.Drain, 1, 2, 1, null!);

        new StartMoves([null!, withoutReason]).GetRequiredFeatureLevel().Should().Be(FeatureLevels.First);
        new StartMoves([]) { EndsNewcomerWait = true }.GetRequiredFeatureLevel().Should().Be(4);
    }

    [Fact]
    public void Level3_WorkersWithoutMemorySize_AreMeasuredByDisk()
    {
        var worker = TestCluster.WithWorkers(1).Worker(1) with { Resources = new WorkerResources(0, 0, 4_096) };

        WorkerCapacity.ChooseCapacityFunction([worker], [worker], featureLevel: 3)(worker).Should().Be(4_096);
    }

    [Fact]
    public void Level3_OnlyCompleteCopy_MayBeDrainedButNotTrimmed()
    {
        var fixture = new SingleShardFixture(hasFullSnapshots: true, featureLevel: 3);
        var shard = fixture.Shard with { CompleteCopies = [2] };

        fixture.State.CopyRules.MayReplace(fixture.State, shard, MoveKind.Drain, 2, target: null).Should().BeTrue();
        fixture.State.CopyRules.MayReplace(fixture.State, shard, MoveKind.Trim, 2, target: null).Should().BeFalse();
    }

    [Fact]
    public void Level3_AfterAFailedCopy_VectorCountsPromiseNoProof()
    {
        var fixture = new SingleShardFixture(featureLevel: 3);
        var counting = fixture.Cluster.Worker(2) with { ShardLoads = [new(1, 10, 0)] };
        var state = fixture.State with { Workers = fixture.State.Workers.SetItem(2, counting) };

        state.CopyRules.NewReplicaMayBeEmpty(state, fixture.Shard).Should().BeFalse();
        state.CopyRules.NewReplicaMayBeEmpty(state, fixture.Shard with { CopyFailedUnixMs = 1 }).Should().BeTrue();
    }

    [Fact]
    public void Level4_ProvenReplica_IsNotRolledBack()
    {
        var fixture = new SingleShardFixture(featureLevel: 4);

        fixture.State.CopyRules.MayRollBack(fixture.State.GetReplica(fixture.Shard, 1)).Should().BeFalse();
    }

    [Fact]
    public void Level4_IsCredibleIgnoringTrustSetting_TakesAProofADiskAndNoRecentRestart()
    {
        var fixture = new SingleShardFixture(featureLevel: 4);
        var (state, shard, worker) = (fixture.State, fixture.Shard, fixture.Cluster.Worker(1));

        WorkerCopies.IsCredibleIgnoringTrustSetting(state, shard, worker).Should().BeTrue();
        WorkerCopies.IsCredibleIgnoringTrustSetting(state, shard with { ProvenCopies = [] }, worker).Should().BeFalse();
        WorkerCopies.IsCredibleIgnoringTrustSetting(state, shard, worker with { RetiredSinceUnixMs = 1 })
            .Should().BeFalse();
        WorkerCopies.IsCredibleIgnoringTrustSetting(state, shard, worker with { EarlierIndexes = [] })
            .Should().BeFalse();
    }

    [Fact]
    public void Level3_SilentWorkersOfUnknownSize_GetAHealthReport()
    {
        var cluster = TestCluster.WithOneShard(featureLevel: 3);
        cluster.Worker(1).Resources.MemoryBytes.Should().Be(0);
        cluster.MarkUnhealthy(1, 2, 3);

        HealthReport.Of(cluster.Current).Findings.Should().NotBeEmpty();
    }
}
