using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Moves;

/// <summary>
/// At level 12, worker 1 is drained with a route grace of 32 s, while one limit allows a single move.
/// </summary>
public sealed class RouteGraceSlotTests
{
    [Theory]
    [InlineData("max_moves")]
    [InlineData("max_moves_per_worker")]
    [InlineData("max_moves_per_zone")]
    public void Drain_OverlapsItsWaits_ButNeverExceedsTheLimit(string limit)
    {
        var fleet = StartDrain(limit);
        var (mostMoves, mostAtWork) = (0, 0);
        fleet.Cluster.OnApplied = state =>
        {
            var moves = state.MovingShards.Select(id => state.Shards[id].Move!).ToArray();
            mostMoves = Math.Max(mostMoves, moves.Length);
            mostAtWork = Math.Max(mostAtWork, moves.Count(move => move.UnroutedSinceUnixMs is null));
        };

        fleet.Workers.RunUntil(() => fleet.State.Workers[1].Shards.IsEmpty);

        mostMoves.Should().BeGreaterThan(1);
        mostAtWork.Should().Be(1);
        fleet.Cluster.ShouldBeHealthy(fleet.Workers);
    }

    [Theory]
    [InlineData(Level12.LongRouteGrace, 2)]
    [InlineData(Level12.LongRouteGrace - 1, 1)]
    public void WaitingMove_LetsTheNextOneStart_FromItsLevelOn(int featureLevel, int moveCount)
    {
        var fleet = StartDrain("max_moves", featureLevel);

        RunUntilUnrouted(fleet);

        fleet.State.MovingShards.Should().HaveCount(moveCount);
    }

    [Fact]
    public void WaitingMove_CountsDown_AndStillCountsAsLeaving()
    {
        var fleet = StartDrain("max_moves");
        var shardId = RunUntilUnrouted(fleet);

        fleet.Workers.RunFor(10_000);

        MoveProgress.DescribeWait(fleet.State, fleet.Cluster.Shard(shardId)).Should().EndWith("for another 22 s");
        var source = fleet.State.Workers[1];
        MovesInFlight.Of(fleet.State).GetProjectedReplicaCount(source).Should()
            .Be(source.Shards.Count - fleet.State.MovingShards.Count);
    }

    [Fact]
    public void Removal_WaitsForItsSlot_ButNotBehindAStalledMove()
    {
        var fleet = StartDrain("max_moves");
        var shardId = RunUntilUnrouted(fleet);
        fleet.Workers.FailingToStart.UnionWith(fleet.State.Workers.Keys);

        fleet.Workers.RunFor(45_000);
        MoveProgress.DescribeWait(fleet.State, fleet.Cluster.Shard(shardId)).Should().Contain("reached its limit");

        fleet.Workers.RunFor(20_000);
        fleet.Cluster.Shard(shardId).Replicas.Should().NotContain(1);
    }

    [Fact]
    public void LongGrace_DoesNotStallTheMove()
    {
        var fleet = StartDrain("max_moves");
        Set(fleet, "route_grace_ms", 120_000);
        var shardId = RunUntilUnrouted(fleet);

        fleet.Workers.RunFor(115_000);

        StalledMoves.IsStalled(fleet.State, fleet.Cluster.Shard(shardId).Move!).Should().BeFalse();
    }

    private static Fleet StartDrain(string limit, int featureLevel = Level12.LongRouteGrace)
    {
        var fleet = new Fleet("a a a a a", featureLevel).CreateCollection();
        Set(fleet, limit, 1);
        Set(fleet, "route_grace_ms", 32_000);
        fleet.Cluster.Apply(new DrainWorker(1)).IsAccepted.Should().BeTrue();
        return fleet;
    }

    private static ulong RunUntilUnrouted(Fleet fleet)
    {
        static bool IsUnrouted(Shard shard) => shard.Move?.UnroutedSinceUnixMs is not null;
        fleet.Workers.RunUntil(() => fleet.Shards.Any(IsUnrouted));
        return fleet.Shards.Single(IsUnrouted).Id;
    }

    private static void Set(Fleet fleet, string setting, long value) =>
        fleet.Cluster.Apply(new UpdateSettings([new SettingValue(setting, value)])).IsAccepted.Should().BeTrue();
}
