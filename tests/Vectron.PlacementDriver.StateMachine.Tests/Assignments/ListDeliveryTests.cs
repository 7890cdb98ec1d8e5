using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.StateMachine.Tests.Assignments;

public sealed class ListDeliveryTests
{
    private static readonly PlacementSnapshot Healthy = BusyFleet.Create(workerCount: 3, shardCount: 2);

    [Theory]
    [InlineData(false, null, 0, ListObstacle.None, false)]
    [InlineData(false, null, 7, ListObstacle.StrangeShard, true)]
    [InlineData(false, true, 0, ListObstacle.LaterState, false)]
    [InlineData(false, true, 7, ListObstacle.LaterState, false)]
    [InlineData(true, null, 0, ListObstacle.Freeze, false)]
    [InlineData(true, true, 7, ListObstacle.Freeze, false)]
    public void Decide_RefusesAStrangeShardOnlyIfTheDriverCannotBeOutdated(
        bool isFrozen, bool? showsLaterState, ulong strangeShardId, ListObstacle obstacle, bool isRefused)
    {
        var frozen = CommandTrial.Run(new DeclareRestore("test"), Healthy, Healthy.ClockUnixMs).State;
        var state = isFrozen ? frozen : Healthy;
        var worker = state.Workers[1] with { ShowsLaterState = showsLaterState, StrangeShardId = strangeShardId };

        var delivery = ListDelivery.Decide(state, worker);

        delivery.Obstacle.Should().Be(obstacle);
        (delivery.ExplainRefusal(worker.Id) is not null).Should().Be(isRefused);
    }

    [Fact]
    public void Decide_HeartbeatOfAnUnlistedWorker_IsRefused()
    {
        var heartbeat = BusyFleet.CreateHeartbeat(Healthy, workerId: 1) with { WorkerId = 9 };

        var delivery = ListDelivery.Decide(Healthy, heartbeat);

        delivery.Obstacle.Should().Be(ListObstacle.UnknownWorker);
        delivery.ExplainRefusal(heartbeat.WorkerId).Should().Contain("9");
    }
}
