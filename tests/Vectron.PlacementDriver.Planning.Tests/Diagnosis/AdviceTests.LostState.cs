using Vectron.PlacementDriver.StateMachine.Restoring;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

public sealed partial class AdviceTests
{
    private Advice[] LostStateAdvice =>
    [
        new("lost-state", "vectron-pd restore FILE", LoseState,
            fleet => fleet.Cluster.Restore(Running().State with { Identity = RestoreSteps.NewIdentity })),
        new("lost-state", "do nothing", () => Apply(Start("a a a"), new RecordOldBackup(1, "w1:9191", 3, 16)),
            fleet => fleet.Cluster.UnixMs += TimeSpan.MillisecondsPerDay),
    ];

    private Fleet LoseState()
    {
        var fleet = Running();
        fleet.Cluster.Machine.Restore(RestoreSteps.CreateCluster().Current);
        fleet.Cluster.SendHeartbeat(1, (Shard: 1, Leader: 1));
        return fleet;
    }
}
