using Vectron.PlacementDriver.StateMachine.Freezing;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <content>The advice about workers whose indexes or epochs stay behind.</content>
public sealed partial class AdviceTests
{
    private Advice[] ProgressAdvice =>
    [
        new("replicas-behind", "wait until it has caught up", () => WithLaggingFollower(minutes: 1),
            fleet => fleet.Workers.FallingBehind.Clear(), [FleetKind.FullSnapshots]),
        new("replicas-behind", "pause the writes", () => WithLaggingFollower(minutes: 3),
            FinishInstallWithoutWrites, [FleetKind.FullSnapshots]),
        new("replicas-behind", "CompactionOverhead", WithSlowNewcomer,
            fleet => fleet.Workers.FallingBehind.Clear(), [FleetKind.FullSnapshots]),
        new("worker-ignores-lists", "restart it", WithWorkerThatIgnoresLists, RestartWorkerThatIgnoresLists, Extended),
    ];

    private Fleet WithLaggingFollower(int minutes)
    {
        var fleet = Run(Running("a a a"), 5);
        fleet.Workers.FallingBehind.Add(fleet.State.Workers.Keys.First(id => id != fleet.Cluster.Shard(1).LeaderId));
        return Run(fleet, minutes);
    }

    private static void FinishInstallWithoutWrites(Fleet fleet)
    {
        fleet.Workers.HasWriteTraffic = false;
        fleet.Workers.FallingBehind.Clear();
    }

    private Fleet WithWorkerThatIgnoresLists()
    {
        var fleet = Run(Apply(Running("a a a"), new DeclareRestore("")), 1);
        fleet.Workers.LosingResponses.Add(1);
        return Run(Apply(fleet, new LeaveFreeze(Force: false)), 3);
    }

    private static void RestartWorkerThatIgnoresLists(Fleet fleet)
    {
        fleet.Workers.LosingResponses.Clear();
        fleet.StartWorkers(1);
    }
}
