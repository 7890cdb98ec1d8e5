using Vectron.PlacementDriver.Server.Backups;
using Vectron.PlacementDriver.Server.LostStates;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>Registers the node's recurring tasks.</summary>
internal static class SchedulingSetup
{
    /// <summary>Registers the tasks in the order in which they run, and the loop that runs them.</summary>
    public static IServiceCollection AddScheduling(this IServiceCollection services) => services
        .AddSingleton<IScheduledTask, PeerAnnouncement>()
        .AddSingleton<IScheduledTask, HeartbeatWriter>()
        .AddSingleton<ClosedConnectionMonitor>()
        .AddSingleton<IScheduledTask>(services => services.GetRequiredService<ClosedConnectionMonitor>())
        .AddSingleton<IScheduledTask, SuspectMonitor>()
        .AddSingleton<IScheduledTask, LivenessMonitor>()
        .AddSingleton<IScheduledTask, HungReplicaMonitor>()
        .AddSingleton<IScheduledTask, LeaderAnnouncement>()
        .AddSingleton<IScheduledTask, MemberAnnouncement>()
        .AddSingleton<IScheduledTask, OutageMonitor>()
        .AddSingleton<IScheduledTask, CountMonitor>()
        .AddSingleton<IScheduledTask, MoveScheduler>()
        .AddSingleton<IScheduledTask, LostStateMonitor>()
        .AddSingleton<IScheduledTask>(services => services.GetRequiredService<OldRevocationFinder>())
        .AddSingleton<IScheduledTask, FreezeMonitor>()
        .AddSingleton<IScheduledTask, ServingMonitor>()
        .AddSingleton<IScheduledTask, RestoreMonitor>()
        .AddSingleton<StateArchive>()
        .AddSingleton<IScheduledTask>(services => services.GetRequiredService<StateArchive>())
        .AddHostedService<FirstValueCheck>()
        .AddHostedService<SchedulerLoop>();
}
