using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Shards;

/// <summary>
/// Records which initial members have started a new shard, and finds the shards that can never elect a first leader.
/// </summary>
/// <remarks>
/// Such a shard cannot be repaired, only replaced by a shard with a new id. Its initial members must not change: two
/// member sets could form two Raft groups, and a worker that has started the shard with one set never accepts another.
/// </remarks>
public static class ShardBootstrap
{
    // The timeout for starting a shard, as a multiple of DownAfterMs. It is generous because starting thousands of
    // shards can take many minutes, and a worker reports no running shards until it has started all of them.
    private const int StartTimeoutFactor = 6;

    /// <summary>
    /// Finds the shards that hold no data and can never elect a leader, in order of id. Scans only shards that have
    /// never had a leader.
    /// </summary>
    public static ImmutableArray<ulong> FindReplaceableShards(PlacementSnapshot snapshot)
    {
        var replaceable = ImmutableArray.CreateBuilder<ulong>();
        foreach (var id in snapshot.NeverLedShards)
        {
            var obstacleToReplacing = FindObstacle(snapshot, snapshot.Shards[id]);
            if (obstacleToReplacing is null)
            {
                replaceable.Add(id);
            }
        }

        return replaceable.ToImmutable();
    }

    /// <summary>Explains why a shard may not be replaced by a new shard.</summary>
    /// <returns>The reason; null only if the shard is stuck for good and holds no data.</returns>
    public static string? FindObstacle(IPlacementState state, Shard shard)
    {
        if (shard.Bootstrapped || shard.Retiring)
        {
            return InvariantText.Of($"shard {shard.Id} has had a leader or is being deleted");
        }

        if (shard.IsForming)
        {
            return InvariantText.Of($"shard {shard.Id} belongs to a split or merge, and the old shards keep serving until this shard is ready");
        }

        // A member counts as alive unless its worker is absent or down, or has run out of time to start the shard.
        var aliveCount = CountAliveInitialMembers(state, shard);
        var memberCount = shard.BootstrapMembers.Length;
        var majority = (memberCount / 2) + 1;
        if (aliveCount >= majority)
        {
            return InvariantText.Of($"shard {shard.Id} has never had a leader, but {aliveCount} of its {memberCount} ")
                + "initial members are alive and may still elect one";
        }

        // The shard is stuck. But a majority that once ran it may have accepted writes, so an operator must decide.
        if (shard.StartedBy.Length >= majority)
        {
            return InvariantText.Of($"shard {shard.Id} has never reported a leader, ")
                + InvariantText.Of($"but {shard.StartedBy.Length} of its {memberCount} initial members ran it, ")
                + "so data may exist: bring those workers back or delete the collection";
        }

        return WouldReplacementLackReplicas(state, shard) || IsPoolUnavailable(state, shard)
            ? InvariantText.Of($"shard {shard.Id} has never had a leader, and too few workers are up to place it ")
                + "again with all its replicas: bring the absent workers back, or declare their disks lost"
            : null;
    }

    /// <summary>Whether a worker has run out of time to start a shard.</summary>
    internal static bool HasMissedStartDeadline(IPlacementState state, Shard shard, Worker worker)
    {
        if (state.FeatureLevel < Level2.InitialMemberStartDeadline)
        {
            return false;
        }

        // A replica that has never started counts as stopped since the first heartbeat that lacked it.
        var replica = state.GetReplica(shard, worker);
        if (!replica.IsStopped)
        {
            return false;
        }

        var stoppedForMs = worker.LastHeartbeatUnixMs - replica.StoppedSinceUnixMs;
        return stoppedForMs >= StartTimeoutFactor * state.Settings.DownAfterMs;
    }

    /// <summary>Records which shards a worker has started. Covers only shards that have never had a leader.</summary>
    internal static void ApplyHeartbeat(PlacementDraft draft, Worker worker, RecordHeartbeat heartbeat)
    {
        if (draft.NeverLedShards.IsEmpty)
        {
            return;
        }

        foreach (var id in heartbeat.RunningShards)
        {
            if (draft.NeverLedShards.Contains(id) && draft.FindShard(id) is { } shard)
            {
                RecordStart(draft, shard, worker.Id);
            }
        }
    }

    // The replacement is a new shard, so it waits for absent workers as a new collection does.
    private static bool WouldReplacementLackReplicas(IPlacementState state, Shard shard)
    {
        if (state.FindCollection(shard.Collection) is not { Placement: var rules })
        {
            return false;
        }

        var present = AbsentWorkerRule.FindStaying(state, rules).RemoveAll(worker => !worker.IsServing);
        var refusal = AbsentWorkerRule.FindRefusal(state, shard.Collection, rules, shard.ReplicationFactor, present);
        return refusal is not null;
    }

    // The replacement may break the collection's other rules, but never leaves its pool.
    private static bool IsPoolUnavailable(IPlacementState state, Shard shard)
    {
        var pool = state.FindCollection(shard.Collection)?.Placement.Pool;
        return state.FeatureLevel >= Level14.Pools
            && !EligibleWorkers.Of(state).Workers.Any(worker => worker.Pool == pool);
    }

    private static int CountAliveInitialMembers(IPlacementState state, Shard shard)
    {
        var count = 0;
        foreach (var memberId in shard.BootstrapMembers)
        {
            var worker = state.FindWorker(memberId);
            if (worker is null || worker.IsDown)
            {
                continue;
            }

            if (!HasMissedStartDeadline(state, shard, worker))
            {
                count++;
            }
        }

        return count;
    }

    private static void RecordStart(PlacementDraft draft, Shard shard, ulong workerId)
    {
        var isInitialMember = shard.BootstrapMembers.Contains(workerId);
        if (isInitialMember && !shard.StartedBy.Contains(workerId))
        {
            draft.Put(shard with { StartedBy = shard.StartedBy.Add(workerId) });
        }
    }
}
