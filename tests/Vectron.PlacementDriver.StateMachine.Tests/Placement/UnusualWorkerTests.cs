using Vectron.PlacementDriver.StateMachine.Legacy;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Tests.Placement;

/// <summary>Placement copes with workers that are basic, emptied, unlisted, or in unusual places.</summary>
public sealed class UnusualWorkerTests
{
    private readonly TestCluster cluster = TestCluster.WithOneShard();

    private PlacementContext Context => new(cluster.Current);

    [Fact]
    public void BasicWorker_MayGetAFirstReplica()
    {
        var worker = cluster.Worker(1) with { Protocol = WorkerProtocol.Basic };

        new ProtocolDecider().Evaluate(new(Context, worker, cluster.Shard(1))).Should().Be(Verdict.Yes);
    }

    [Fact]
    public void WorkerWithALaterState_IsExplainedAsSuch()
    {
        var worker = cluster.Worker(1) with { ShowsLaterState = true };

        WorkerDecider.History.Explain(new(Context, worker)).Should().Be(MessageCode.WorkerShowsLaterState.With(1));
    }

    [Fact]
    public void EmptiedWorker_WhoseDiskWasFull_MayBeBalancedAgain()
    {
        var worker = cluster.Worker(1) with { DiskWasFull = true, Shards = [] };

        DiskSpaceDecider.IsTooFullToBalance(Context, worker).Should().BeFalse();
    }

    [Fact]
    public void UnlistedWorker_HasNoVectorCount() =>
        Level12CountProof.FindCount(cluster.Current.GetReplica(cluster.Shard(1), 9)).Should().BeNull();

    [Fact]
    public void WorkerInARackWithoutCandidates_StillOccupiesItsZone()
    {
        var pool = new CandidatePool([cluster.Worker(1)], _ => 0, _ => 1, FeatureLevels.Newest);
        var worker = cluster.Worker(2) with { Location = new WorkerLocation("other", "", "") };

        var rack = pool.FindCandidateAtLocationOf(worker)!.Rack;

        rack.Should().NotBeSameAs(pool.LeastLoaded.Rack);
        rack.Zone.Should().BeSameAs(pool.LeastLoaded.Rack.Zone);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    [InlineData(9, true)]
    public void TargetWithoutAZone_NeverImprovesOnASourceWithOne(ulong sourceId, bool isBelowLimit)
    {
        cluster.Register(1, zone: "a");

        Topology.IsBelowNeighbourLimit(cluster.Current, cluster.Shard(1), cluster.Worker(3), sourceId, new(3, 3, 0))
            .Should().Be(isBelowLimit);
    }
}
