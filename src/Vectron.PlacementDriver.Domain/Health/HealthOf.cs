using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>
/// Derives the health of workers, replicas and copies from the state. This is the only place that defines health.
/// </summary>
public static class HealthOf
{
    /// <summary>The health of a worker.</summary>
    public static WorkerHealth Worker(Worker worker) => worker switch
    {
        { IsRetired: true } => WorkerHealth.Retired,
        { IsDown: true } => WorkerHealth.Down,
        { State: WorkerState.Joining } when worker.Healthy || worker.Shards.IsEmpty => WorkerHealth.Joining,
        { Healthy: false } => WorkerHealth.Silent,
        { HungShards: not null } or { AreAssignmentsWithheld: true } => WorkerHealth.Impaired,
        _ => WorkerHealth.Up,
    };

    /// <summary>The health of a shard's replica on a worker.</summary>
    public static ReplicaHealth Replica(IPlacementState state, Shard shard, ulong workerId) => Replica(state, shard, state.FindWorker(workerId));

    /// <summary>The health of a shard's copy on a worker.</summary>
    public static CopyHealth Copy(IPlacementState state, Shard shard, ulong workerId) => Copy(state, shard, state.FindWorker(workerId));

    /// <summary>Whether a replica takes part in its Raft group.</summary>
    public static bool IsLive(this IPlacementState state, Shard shard, ulong workerId) => Replica(state, shard, workerId).Allows(Permission.Vote);

    /// <summary>Whether a replica must be replaced.</summary>
    public static bool IsDead(this IPlacementState state, Shard shard, ulong workerId) => Replica(state, shard, workerId).Allows(Permission.Remove);

    /// <summary>Whether a replica counts as holding all vectors.</summary>
    public static bool IsComplete(this IPlacementState state, Shard shard, ulong workerId) => Copy(state, shard, workerId) == CopyHealth.Complete;

    /// <summary>Counts the replicas of a shard that take part in its Raft group.</summary>
    internal static int CountLiveReplicas(this IPlacementState state, Shard shard)
    {
        var liveCount = 0;
        foreach (var id in shard.Replicas)
        {
            liveCount += state.IsLive(shard, id) ? 1 : 0;
        }

        return liveCount;
    }

    internal static ReplicaHealth Replica(IPlacementState state, Shard shard, Worker? worker) => worker switch
    {
        null or { IsDown: true } => ReplicaHealth.Dead,
        { IsServing: false } => ReplicaHealth.Silent,
        _ when worker.GetStoppedSinceUnixMs(shard.Id) == 0 => RunningReplica(shard, worker),
        _ => HasStoppedTooLong(state, shard, worker) ? ReplicaHealth.Dead : ReplicaHealth.Stopped,
    };

    /// <summary>The health of a replica that is known to be running.</summary>
    internal static ReplicaHealth RunningReplica(Shard shard, Worker worker) =>
        shard.Move is { Phase: MovePhase.Adding or MovePhase.CatchingUp } move && move.TargetId == worker.Id ? ReplicaHealth.CatchingUp
        : worker.IsHungOn(shard.Id) ? ReplicaHealth.Hung
        : ReplicaHealth.Live;

    // EarlierIndexes is set while a restarted worker has not yet shown that its replicas are up to date.
    internal static CopyHealth Copy(IPlacementState state, Shard shard, Worker? worker) =>
        worker is not { IsRetired: false } || shard.IsMarkedOn(worker.Id) ? CopyHealth.Incomplete
        : !CopyProof.IsRequired(state) ? CopyHealth.Complete
        : !shard.IsCompleteOn(worker.Id) ? CopyHealth.Unverified
        : worker.EarlierIndexes is null ? CopyHealth.Complete
        : CopyHealth.Restarted;

    /// <summary>
    /// The cluster clock time at which a silent or stopped replica will count as dead if nothing changes.
    /// </summary>
    internal static long GetDeathDeadlineUnixMs(IPlacementState state, Shard shard, Worker worker) => Math.Max(
        worker.MaintenanceUntilUnixMs,
        worker.IsServing ? GetStoppedDeadlineUnixMs(state, shard, worker) : worker.LastHeartbeatUnixMs + state.Settings.EffectiveDownAfterMs);

    private static bool HasStoppedTooLong(IPlacementState state, Shard shard, Worker worker) =>
        !(worker.IsInMaintenance && state.FeatureLevel >= FeatureLevels.RetainReplicasInMaintenance)
        && worker.LastHeartbeatUnixMs >= GetStoppedDeadlineUnixMs(state, shard, worker);

    // A stopped replica counts as dead after the down timeout. A restart of the worker resets the timer, but the total
    // wait is at most twice the timeout.
    private static long GetStoppedDeadlineUnixMs(IPlacementState state, Shard shard, Worker worker)
    {
        var (stoppedSinceUnixMs, downAfterMs) = (worker.GetStoppedSinceUnixMs(shard.Id), state.Settings.DownAfterMs);
        return Math.Clamp(worker.RegisteredUnixMs, stoppedSinceUnixMs, stoppedSinceUnixMs + downAfterMs) + downAfterMs;
    }
}
