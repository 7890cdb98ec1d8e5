using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;

namespace Vectron.PlacementDriver.Planning.Tests.Scheduling;

/// <summary>Three zones of two workers hold 60 collections of one shard, and zone a gets a third worker.</summary>
public sealed class BusyShardTests
{
    private const int DueMoves = 20;

    private readonly Fleet fleet = new("a b c a b c");

    public BusyShardTests()
    {
        fleet.Cluster.Apply(new UpdateSettings([new SettingValue("shards_per_collection", 1)]));
        for (var i = 0; i < 60; i++)
        {
            fleet.Cluster.CreateCollection($"tenant-{i}");
        }

        fleet.Workers.Bootstrap();
        fleet.AddWorkers("a");
    }

    [Fact]
    public void Forecast_HasAllMoves_AlthoughItsOwnMakeTheOtherZonesShardsBusy() =>
        MovePlan.CreateForAllMoves(fleet.State).Moves.Should().HaveCount(DueMoves);

    [Fact]
    public void MoveInAnotherZone_HoldsNoBalancingBack()
    {
        var shard = fleet.Shards.First(each => each.Replicas.Contains(2));
        fleet.Cluster.Apply(new MoveReplica(shard.Id, 2, 5)).Message.Should().BeEmpty();

        MovePlanner.PlanRebalance(fleet.State).Count(move => move.TargetId == 7).Should().BeGreaterThan(DueMoves / 2);
    }
}
