using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Replication.Proposals;

/// <summary>
/// Estimates the work of applying a command, as the number of replicas and workers that it visits. Its size says little
/// about that: a registration is short, but visits all replicas of its worker.
/// </summary>
internal static class ApplyCost
{
    /// <summary>The limit for a log entry, because reads wait while it is applied. One command may cost more.</summary>
    public const long MaxPerEntry = 2_048;

    /// <summary>The cost of a command; 0 for the kinds that are cheap, or never come in large numbers.</summary>
    public static long Of(Command command, PlacementSnapshot state) => command switch
    {
        RecordHeartbeat heartbeat => CountReplicas(state, heartbeat.WorkerId),

        // This also bounds the buffered data that HeartbeatBuffer puts before the registrations of an entry.
        RegisterWorker { RaftAddress: { } address } =>
            CountReplicas(state, state.WorkerIdsByRaftAddress.GetValueOrDefault(address)),
        CreateCollection creation => state.Workers.Count + creation.CountReplicas(state),
        DeleteCollection { Name: { } name } when state.FindCollection(name) is { } collection =>
            (long)collection.Routes.ShardIds.Length * collection.ReplicationFactor,
        _ => 0,
    };

    private static long CountReplicas(PlacementSnapshot state, ulong workerId) =>
        state.FindWorker(workerId)?.Shards.Count ?? 0;
}
