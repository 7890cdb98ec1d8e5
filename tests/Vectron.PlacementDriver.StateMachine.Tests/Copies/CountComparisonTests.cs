using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.StateMachine.Tests.Copies;

/// <summary>Three workers hold the only shard, and report its vectors with their applied index.</summary>
public sealed class CountComparisonTests
{
    private readonly CountComparison comparison = new();
    private readonly TestCluster cluster;

    public CountComparisonTests() =>
        (cluster, _) = MoveTestCluster.CreateWithRejoin(3, MoveTestCluster.Settings with { ShardsPerCollection = 1 });

    [Fact]
    public void OneVectorFewer_IsAFinding_OnceItHasLasted_AndTheScrubberTakesThatShardFirst()
    {
        Compare((9, 600), (9, 600), (9, 599)).Should().BeEmpty();
        Compare((9, 600), (9, 600), (9, 599)).Should().BeEmpty();
        Compare((9, 600), (9, 600), (9, 599)).Should().ContainSingle();

        cluster.Current.GetFindingsText("counts-differ").Should().Contain("worker 3 had 599 vectors in shard 1");
        ScrubNeeds.FindWantedRevision(cluster.Current, cluster.Shard(1)).Should().Be(cluster.Current.Revision);
        Compare((9, 600), (9, 600), (9, 599)).Should().BeEmpty("only a change is logged");
    }

    [Fact]
    public void Finding_DistrustsNoCopy_AndStartsNoRepair_ButAnOperatorMayNameTheCopy()
    {
        cluster.Apply(new RecordComparedCounts([new(1, cluster.Shard(1).Epoch) { Difference = new(3, 400, 2, 600) }]));

        cluster.Current.GetReplicas(cluster.Shard(1)).Count(replica => replica.IsProven).Should().Be(3);
        MovePlanner.PlanUrgentMoves(cluster.Current).Should().BeEmpty();
        Repair(workerId: 1).Message.Should().NotBeEmpty();
        Repair(workerId: 3).Message.Should().BeEmpty();
    }

    [Theory]
    [InlineData(400, false)]
    [InlineData(800, true)]
    public void CopyThatDiffersFromAMajority_LeavesTheRoute_AndIsDisputedOnlyIfItHasMore(int count, bool isDisputed)
    {
        for (var round = 0; round < 3; round++)
        {
            Compare((9, count), (9, 600), (9, 600));
        }

        var replicas = cluster.Current.GetReplicas(cluster.Shard(1));
        replicas.Where(CopyDamage.IsDamaged).Select(replica => replica.WorkerId).Should().Equal(1);
        replicas.Where(CopyDamage.IsDisputed).Should().HaveCount(isDisputed ? 1 : 0);
        ShardRouter.GetRoute(cluster.Current, cluster.Shard(1)).Targets.Select(worker => worker.Id)
            .Should().Equal(2, 3);

        Compare((9, count), (9, count), (10, 601)).Should().BeEmpty("a second copy can lose the same vectors");
        Compare((10, 601), (10, 601), (10, 601));
        cluster.Shard(1).CountDifference.Should().BeNull();
    }

    [Theory]
    [InlineData(590, 610, 610, true)]
    [InlineData(610, 615, 610, true)]
    [InlineData(610, 900, 900, true)]
    [InlineData(610, 400, 400, true)]
    [InlineData(590, 400, 400, false)]
    public void Finding_FollowsALargeChange_AndKeepsADispute(int first, int later, int shown, bool isDisputed)
    {
        foreach (var count in new[] { first, first, first, later, later, later })
        {
            Compare((9, count), (9, 600), (9, 600));
        }

        cluster.Current.GetFindingsText("counts-differ").Should().Contain($"{shown}");
        CopyDamage.IsDisputed(cluster.Current.GetReplica(cluster.Shard(1), 1)).Should().Be(isDisputed);
    }

    [Fact]
    public void ThreeDifferentCounts_OutvoteNobody()
    {
        for (var round = 0; round < 3; round++)
        {
            Compare((9, 400), (9, 500), (9, 600));
        }

        cluster.Shard(1).CountDifference!.Outliers.Should().BeNull();
    }

    [Theory]
    [InlineData(8, 9)]
    [InlineData(0, 0)]
    public void Counts_AtDifferentOrUnknownIndexes_AreNotCompared(ulong index, ulong othersIndex)
    {
        for (var round = 0; round < 5; round++)
        {
            Compare((othersIndex, 600), (othersIndex, 600), (index, 599)).Should().BeEmpty();
        }
    }

    [Fact]
    public void EqualCounts_RestartTheWait_AndEndTheFinding()
    {
        foreach (var count in new[] { 599, 599, 600, 599, 599 })
        {
            Compare((9, 600), (9, 600), (9, count)).Should().BeEmpty();
        }

        Compare((9, 600), (9, 600), (9, 599));
        Compare((10, 600), (10, 600), (11, 600));
        cluster.Shard(1).CountDifference.Should().NotBeNull();

        Compare((11, 600), (11, 600), (11, 600));
        cluster.Shard(1).CountDifference.Should().BeNull();
    }

    private CommandOutcome Repair(ulong workerId) =>
        cluster.Apply(new RequestRepairs([new CopyToRepair(1, workerId, cluster.Shard(1).Epoch, AcceptsLoss: false)]));

    private ImmutableArray<ComparedCounts> Compare(params (ulong Index, long Vectors)[] reports)
    {
        var changes = comparison.Compare(cluster.Current, reports.Select((report, position) =>
            TestCluster.Heartbeat((ulong)position + 1) with
            {
                Progress = [new(1, report.Index, 0)],
                ShardLoads = [new(1, report.Vectors, 0)],
            }));
        cluster.Apply(new RecordComparedCounts(changes));
        return changes;
    }
}
