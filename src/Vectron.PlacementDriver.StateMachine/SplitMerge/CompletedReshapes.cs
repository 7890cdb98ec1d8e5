using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.SplitMerge;

/// <summary>
/// After a restore, finds the splits and merges that completed after the backup was taken. The restored state still
/// shows them as in progress, but the workers have deleted the origins (the old shards), and the successors (the new
/// shards) hold all the vectors. This class also recognizes the successors of a reshape that may have been aborted.
/// </summary>
/// <remarks>
/// Workers drop an origin only after the split or merge has completed. Also, a worker starts all its assigned shards
/// at the same time. So if a worker runs other shards but not the origin, it has dropped the origin.
/// </remarks>
internal static class CompletedReshapes
{
    /// <summary>Finds the splits and merges that the workers have already completed, in order of id.</summary>
    public static ImmutableArray<ShardReshape> Find(IPlacementState state, ClusterFreeze freeze)
    {
        if (state.FeatureLevel < Level2.CompletedReshapes)
        {
            return [];
        }

        return [.. state.Reshapes.Values.Where(reshape => WasCompleted(state, freeze, reshape))];
    }

    /// <summary>
    /// Whether a shard is an unfinished successor whose origins still serve, as their leaders' reports show. If the
    /// workers no longer have such a successor, the split or merge was aborted. No data is lost, because the origins
    /// still hold it.
    /// </summary>
    public static bool IsRedundantSuccessor(IPlacementState state, Shard shard) =>
        state.FeatureLevel >= Level2.CompletedReshapes
        && shard.IsForming
        && shard.Origins.All(id => HasLeaderReportedSinceFreeze(state, id))
        && !(state.Reshapes.TryGetValue(shard.ReshapeId, out var reshape) && MayHaveTakenWrites(reshape));

    /// <summary>Whether the routes may have changed, so that only the successors have the latest writes.</summary>
    public static bool MayHaveTakenWrites(ShardReshape reshape) =>
        reshape.Traces is { CompletedOn.IsEmpty: false } or { Finished.IsEmpty: false, ReopenedOn.IsEmpty: true };

    private static bool WasCompleted(IPlacementState state, ClusterFreeze freeze, ShardReshape reshape)
    {
        // Once all successors are finished, the routes may have changed before any worker has heard of it.
        var areAllFinished = reshape.Traces is { ReopenedOn.IsEmpty: true } traces
            && traces.Finished.Length == reshape.Successors.Length;
        if (areAllFinished || reshape.Traces is { CompletedOn.IsEmpty: false })
        {
            return true;
        }

        return reshape.Successors.All(id => HasLeaderReportedSinceFreeze(state, id))
            && reshape.Origins.All(id => WasDropped(state, freeze, id));
    }

    private static bool HasLeaderReportedSinceFreeze(IPlacementState state, ulong shardId) =>
        state.FindShard(shardId) is { } shard && HasLeaderReportedSinceFreeze(shard);

    private static bool HasLeaderReportedSinceFreeze(Shard shard) => shard.Reported is not null;

    // A group that most members have dropped can never serve again. Lower levels need the word of all members.
    private static bool WasDropped(IPlacementState state, ClusterFreeze freeze, ulong originId)
    {
        if (state.FindShard(originId) is not { } origin || HasLeaderReportedSinceFreeze(origin))
        {
            return false;
        }

        var droppedCount = state.GetReplicas(origin).Count(replica => WasDropped(replica, freeze));
        return state.FeatureLevel >= Level13.GuardedSplits
            ? droppedCount > origin.Replicas.Length / 2
            : droppedCount == origin.Replicas.Length;
    }

    private static bool WasDropped(in Replica replica, ClusterFreeze freeze)
    {
        if (!replica.IsStopped)
        {
            return false;
        }

        if (replica.Worker is not { IsServing: true } worker)
        {
            return false;
        }

        var hasReportedSinceFreeze = worker.LastHeartbeatUnixMs > freeze.SinceUnixMs;
        var runsOtherShards = RunningReplicas.CountStoppedShards(worker) < worker.Shards.Count;
        return hasReportedSinceFreeze && runsOtherShards;
    }
}
