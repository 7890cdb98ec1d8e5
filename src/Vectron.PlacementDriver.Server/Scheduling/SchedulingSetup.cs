using Vectron.PlacementDriver.Server.Backups;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>Registers the node's recurring tasks.</summary>
internal static class SchedulingSetup
{
    /// <summary>Registers the tasks in the order in which they run, and the loop that runs them.</summary>
    public static IServiceCollection AddScheduling(this IServiceCollection services) => services
        .AddSingleton<IScheduledDuty, ClusterInitialization>()
        .AddSingleton<IScheduledDuty, FeatureLevelDuty>()
        .AddSingleton<IScheduledDuty, PeerAnnouncement>()
        .AddSingleton<IScheduledDuty, HeartbeatWriter>()
        .AddSingleton<IScheduledDuty, LivenessWatch>()
        .AddSingleton<IScheduledDuty, HungReplicaWatch>()
        .AddSingleton<IScheduledDuty, MoveScheduler>()
        .AddSingleton<IScheduledDuty, FreezeWatch>()
        .AddSingleton<IScheduledDuty, ServingWatch>()
        .AddSingleton<IScheduledDuty, RestoreWatch>()
        .AddSingleton<StateArchive>()
        .AddSingleton<IScheduledDuty>(services => services.GetRequiredService<StateArchive>())
        .AddHostedService<SchedulerLoop>();
}
