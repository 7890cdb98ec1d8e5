using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Statuses;

/// <summary>Derives the health of workers from the state, and looks up each <see cref="Replica"/>.</summary>
public static class HealthOf
{
    // A worker gets a new shard with one heartbeat and reports its leader with a later one, after an election.
    private const long MinStartupDurationMs = 30_000;

    /// <summary>The health of a worker.</summary>
    public static WorkerHealth Worker(Worker worker) => worker switch
    {
        { IsRetired: true } => WorkerHealth.Retired,
        { IsDown: true } => WorkerHealth.Down,

        // Registering again does not end the silence of a worker that has replicas: only a heartbeat does.
        { State: WorkerState.Joining } when worker.Healthy || worker.Shards.IsEmpty => WorkerHealth.Joining,
        { Healthy: false } => WorkerHealth.Silent,
        { HasHungReplicas: true } or { AreAssignmentsWithheld: true } => WorkerHealth.Impaired,
        _ => WorkerHealth.Up,
    };

    /// <summary>A shard's replica or search-only copy on a worker.</summary>
    public static Replica GetReplica(this IPlacementState state, Shard shard, ulong workerId) => new(state, shard, workerId, state.FindWorker(workerId));

    /// <inheritdoc cref="GetReplica(IPlacementState, Shard, ulong)"/>
    public static Replica GetReplica(this IPlacementState state, Shard shard, Worker worker) => new(state, shard, worker.Id, worker);

    /// <summary>The replicas of a shard.</summary>
    public static ShardReplicas GetReplicas(this IPlacementState state, Shard shard) => new(state, shard);

    /// <inheritdoc cref="Replica.IsLive"/>
    public static bool IsLive(this IPlacementState state, Shard shard, ulong workerId) => state.GetReplica(shard, workerId).IsLive;

    /// <inheritdoc cref="Replica.IsDead"/>
    public static bool IsDead(this IPlacementState state, Shard shard, ulong workerId) => state.GetReplica(shard, workerId).IsDead;

    /// <inheritdoc cref="Replica.IsCredible"/>
    public static bool IsCredible(this IPlacementState state, Shard shard, ulong workerId) =>
        state.GetReplica(shard, workerId).IsCredible;

    /// <summary>Whether a shard's last leader is serving, and the members have not been without a leader for long.</summary>
    internal static bool HasLeader(this IPlacementState state, Shard shard)
    {
        var isLongLeaderless = shard.Leaderless is not null;
        return !isLongLeaderless && state.FindWorker(shard.LeaderId) is { IsServing: true };
    }

    /// <summary>Whether a shard's collection is so young that the shard may still be starting.</summary>
    internal static bool IsNew(this IPlacementState state, Shard shard)
    {
        if (state.FindCollection(shard.Collection) is not { } collection)
        {
            return false;
        }

        var ageMs = state.ClockUnixMs - collection.CreatedUnixMs;
        var startupDurationMs = Math.Max(state.Settings.UnhealthyAfterMs, MinStartupDurationMs);
        return ageMs < startupDurationMs;
    }

    /// <summary>Counts the replicas of a shard that are live.</summary>
    internal static int CountLiveReplicas(this IPlacementState state, Shard shard) => state.GetReplicas(shard).Count(replica => replica.IsLive);

    /// <summary>Whether some replicas are a majority of a shard's voters.</summary>
    internal static bool IsMajority(this IPlacementState state, Shard shard, Func<Replica, bool> isSelected) =>
        state.GetReplicas(shard).Count(isSelected, exceptId: shard.LearnerId ?? 0) > shard.VoterCount / 2;

    /// <summary>Whether a majority of a shard's voters is live.</summary>
    internal static bool HasLiveMajority(this IPlacementState state, Shard shard) =>
        state.IsMajority(shard, static replica => replica.IsLive);
}
