using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using static Vectron.PlacementDriver.Testing.States.ImportSamples;

namespace Vectron.PlacementDriver.StateMachine.Tests.Takeover;

/// <summary>Tests the import and the removal of the replicas that the old driver added beyond the factor.</summary>
public sealed class ExtraReplicaTests
{
    [Theory]
    [InlineData(true, 2, 4, null)]
    [InlineData(true, 3, 5, null)]
    [InlineData(true, 0, 4, "shard 1 has 4 replicas, must have from 1 to 3")]
    [InlineData(true, 2, 5, "shard 1 has 5 replicas, must have from 1 to 4")]
    [InlineData(true, 99, 8, "shard 1 has 8 replicas, must have from 1 to 7")]
    [InlineData(null, 2, 4, "shard 1 has 4 replicas, must have from 1 to 3")]
    public void Validate_AllowsOnlyAddedMembersBeyondTheFactor(bool? allows, ulong epoch, int count, string? error)
    {
        var shard = Shard(1, 0, ulong.MaxValue, epoch, [.. Enumerable.Range(1, count).Select(id => (ulong)id)]);
        var import = ImportWithShards(shard) with { AllowsExtraReplicas = allows };

        import.Validate().Should().Be(error);
        import.GetRequiredFeatureLevel().Should().Be(allows is null ? 1 : 8);
    }

    [Fact]
    public void EmptyExtra_IsRemovedOnlyAfterAScrub()
    {
        var group = new ImportedGroup(epoch: 2, [2, 3, 4, 1]);
        group.Run(seconds: 300);
        group.Members.Should().HaveCount(4);

        group.Scrub([1], new CopyFinding(1, CopyVerdict.Lacking, 0) { OnlyLacks = true });
        group.Run(seconds: 300);

        group.Members.Should().Equal(2UL, 3UL, 4UL);
    }

    // At epoch 3, workers 1 to 3 count as complete. At epoch 5 only worker 1 does, and at epoch 9 none.
    [Theory]
    [InlineData(5, new ulong[] { 3, 4, 5 }, new ulong[] { 1, 2 })]
    [InlineData(9, new ulong[] { 1, 2, 3 }, new ulong[] { 4, 5 })]
    [InlineData(3, new ulong[] { 1, 2, 3 }, new ulong[] { 4, 5 })]
    [Trait("Category", "Long")]
    public void AcceptLoss_AfterCopiesDiffered_KeepsThoseThatLackedNothing(ulong epoch, ulong[] lacking, ulong[] full)
    {
        var group = new ImportedGroup(epoch, [1, 2, 3, 4, 5]);
        group.Run(seconds: 10);
        group.Scrub(lacking);
        group.Run(seconds: 120);
        group.Members.Should().HaveCount(5);

        group.AcceptLoss();
        group.Run(seconds: 400);

        group.Members.Should().HaveCount(3).And.Contain(full);
    }

    [Fact]
    public void AcceptLoss_RemovesANearlyCompleteCopyBeforeALateOneThatLackedNothing()
    {
        var group = new ImportedGroup(epoch: 4, [1, 2, 3, 4]);
        group.Run(seconds: 10);
        group.Scrub([4], new CopyFinding(4, CopyVerdict.Lacking, 95));

        group.AcceptLoss();
        group.Run(seconds: 340);

        group.Members.Should().Equal(1UL, 2UL, 3UL);
    }

    [Fact]
    public void AcceptLoss_WithoutAScrub_RemovesTheNewestReplicas()
    {
        var group = new ImportedGroup(epoch: 9, [5, 4, 3, 2, 1]);

        group.AcceptLoss();
        group.Run(seconds: 400);

        group.Members.Should().Equal(5UL, 4UL, 3UL);
    }

    [Theory]
    [InlineData(new ulong[] { 1 })]
    [InlineData(new ulong[] { 1, 2 })]
    [InlineData(new ulong[] { 5 })]
    [InlineData(new ulong[] { 1, 2, 3, 4, 5 })]
    [Trait("Category", "Long")]
    public void AcceptLoss_AfterLateCopiesMissedWrites_StillRemovesTheNewestReplicas(ulong[] idsWithGap)
    {
        var group = new ImportedGroup(epoch: 9, [5, 4, 3, 2, 1]);
        group.Cluster.SetShard(group.Shard with
        {
            CopyRecords =
            [
                .. group.Shard.CopyRecords!.Value.Select(record =>
                    idsWithGap.Contains(record.WorkerId) ? record with { Reason = CopyReason.Gap } : record),
            ],
        });

        group.AcceptLoss();
        group.Run(seconds: 400);

        group.Members.Should().Equal(5UL, 4UL, 3UL);
    }

    [Fact]
    public void RemovalRank_OfInitialMembersWithGaps_DoesNotDependOnTheirPosition()
    {
        var cluster = new SingleShardFixture().Cluster;
        cluster.SetReasons(1, CopyReason.Gap, 1, 2, 3);

        var replicas = cluster.Current.GetReplicas(cluster.Shard(1)).ToArray();

        replicas.Should().HaveCount(3).And.OnlyContain(replica => replica.HasEvidence);
        replicas.Select(CopyRemovalRank.Of).Distinct().Should().ContainSingle("drains and zones must decide");
    }

    [Theory]
    [InlineData(Level8.LackingCopiesFirst, 2)]
    [InlineData(Level8.LackingCopiesFirst - 1, 3)]
    public void AcceptedLoss_CoversOnlyTheWorstCopy(int featureLevel, ulong worstId)
    {
        var group = new ImportedGroup(epoch: 2, [1, 2, 3], featureLevel);
        group.Run(seconds: 10);
        group.Scrub([2]);

        group.AcceptLoss(factor: 1);

        group.State.GetReplicas(group.Shard)
            .Where(replica => RemovalTable.Decide(replica, Replacement.None) == RemovalVerdict.AllowedByAcceptedLoss)
            .Select(replica => replica.WorkerId).Should().Equal(worstId);
    }

    [Fact]
    public void Advice_ForAMarkedSearchOnlyWorker_NamesNoRefill()
    {
        var fixture = new SingleShardFixture();
        fixture.AddSearchOnlyWorker();
        fixture.MarkIncomplete(6);

        fixture.State.GetFindingsText("copies-marked").Should()
            .ContainAll("collection 'docs'", "search-only worker 6", "worker remove").And.NotContain("refill");

        fixture.Cluster.MarkUnhealthy(6);
        fixture.Cluster.Apply(new RemoveWorker(6)).IsAccepted.Should().BeTrue();
        fixture.State.GetFinding("copies-marked").Should().BeNull();
    }
}
