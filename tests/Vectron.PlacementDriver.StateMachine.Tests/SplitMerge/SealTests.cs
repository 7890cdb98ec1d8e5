using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Tests.SplitMerge;

/// <summary>Shard 1 is being split into shards 2 and 3, which workers 1 and 2 lead.</summary>
public sealed class SealTests
{
    private readonly SplittingCluster scenario = new();

    public SealTests() => scenario.StartPlannedReshapes();

    private TestCluster Cluster => scenario.Cluster;

    [Fact]
    public void FollowerThatStillCopies_HoldsTheSealBack_UntilItKeepsPace()
    {
        scenario.GetIndex = (id, shard) => id == 3 && shard.IsForming ? 100UL : 300;
        scenario.CatchUp();
        ShouldWaitFor("worker 3 has not shown");

        // Under writes, it is always a little behind the others' latest reports.
        var index = 300UL;
        scenario.GetIndex = (id, _) => id == 3 ? index - 5 : index;
        index += 50;
        scenario.SendAllHeartbeats();
        Cluster.Shard(1).Sealed.Should().BeTrue();
    }

    [Fact]
    public void FollowerThatHasJustGoneSilent_HoldsTheSealBack()
    {
        scenario.SendAllHeartbeats();
        scenario.SilentWorkerIds.Add(3);

        scenario.CatchUp();

        ShouldWaitFor("worker 3 has not shown");
    }

    [Fact]
    public void SuccessorThatNoLongerFollows_HoldsTheSealBack()
    {
        scenario.SilentWorkerIds.Add(3);
        scenario.CatchUp();
        scenario.SilentWorkerIds.Clear();
        scenario.AreNewShardsCaughtUp = false;

        scenario.SendAllHeartbeats();

        scenario.Reshape!.Ready.Should().BeEmpty();
        Cluster.Shard(1).Sealed.Should().BeFalse();
    }

    [Fact]
    public void CountsThatDifferAtOneIndex_HoldTheSealBack()
    {
        scenario.CountLostVectors = (id, shard) => id == 3 && shard.Id == 1 ? 1 : 0;

        scenario.CatchUp();

        ShouldWaitFor("shard 1 have not all reported the same count");
    }

    [Fact]
    public void SuccessorsFollowerWithAnotherCount_KeepsTheRoutes()
    {
        scenario.CatchUp();
        scenario.CountLostVectors = (id, shard) => id == 3 && shard.Id == 2 ? 1 : 0;
        scenario.SendAllHeartbeats();
        scenario.GetSealedEpoch = origin => origin.Epoch;

        scenario.SendAllHeartbeats();

        scenario.RoutedShardIds.Should().Equal(1);
    }

    [Theory]
    [InlineData(19_000, false)]
    [InlineData(20_000, true)]
    public void Seal_IsLiftedAfterTwentySeconds(long sealedMs, bool isCalledOff)
    {
        scenario.CatchUp();

        var ids = ReshapeReview.FindReshapesToAbort(Cluster.Current, scenario.Reshape!.PhaseSinceUnixMs + sealedMs);

        ids.Should().HaveCount(isCalledOff ? 1 : 0);
    }

    [Fact]
    public void DiskAtTheHighWaterMark_CallsTheSplitOff()
    {
        scenario.DiskPercent = 85;

        scenario.CatchUp();

        Cluster.Shard(1).Sealed.Should().BeFalse();
        ReshapeReview.FindAbortReason(Cluster.Current, scenario.Reshape!, Cluster.UnixMs)!.Code
            .Should().Be(MessageCode.DisksTooFullToSplit);
    }

    [Fact]
    public void SearchOnlyWorker_LeavesTheRoute_AndItsCachedRoutesExpireBeforeTheSeal()
    {
        Cluster.Register(4, "", WorkerCapability.SearchOnly);
        scenario.CatchUp();

        ShouldWaitFor("cached routes may still name a search-only worker");
        SearchCopies.IsRoutable(Cluster.Current, Cluster.Shard(1), Cluster.Worker(4)).Should().BeFalse();

        Cluster.UnixMs += RouteGrace.DefaultMs;
        scenario.FinishReshape();
        Cluster.Shard(2).SearchCopies!.Value.Should().BeEmpty();
    }

    [Fact]
    public void CountsThatDifferUnderTheSeal_LiftItAtOnce()
    {
        scenario.CatchUp();
        scenario.CountLostVectors = (id, shard) => id == 3 && shard.Id == 1 ? 1 : 0;

        scenario.SendAllHeartbeats();

        ReshapeReview.FindReshapesToAbort(Cluster.Current, Cluster.UnixMs).Should().Equal(1);
    }

    private void ShouldWaitFor(string cause)
    {
        Cluster.Shard(1).Sealed.Should().BeFalse();
        ReshapeObstacle.Find(Cluster.Current, scenario.Reshape!).ToString().Should().Contain(cause);
    }
}
