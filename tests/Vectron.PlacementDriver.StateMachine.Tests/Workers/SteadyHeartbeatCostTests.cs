using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.StateMachine.Tests.Workers;

/// <summary>Every heartbeat of a healthy fleet runs all rules on a draft, so that must stay cheap.</summary>
public sealed class SteadyHeartbeatCostTests
{
    [Fact]
    public void Evaluate_96BusyReplicas_AllocatesLittle()
    {
        var state = BusyFleet.Create(workerCount: 3, shardCount: 96);
        var heartbeat = BusyFleet.CreateHeartbeat(state, workerId: 1, appliedIndex: 20);
        var unixMs = state.ClockUnixMs + 5_000;
        SteadyHeartbeat.Evaluate(state, heartbeat, bufferedWorker: null, unixMs).Should().NotBeNull();

        var before = GC.GetAllocatedBytesForCurrentThread();
        _ = SteadyHeartbeat.Evaluate(state, heartbeat, bufferedWorker: null, unixMs);
        var allocated = GC.GetAllocatedBytesForCurrentThread() - before;

        allocated.Should().BeLessThan(10_000);
    }
}
