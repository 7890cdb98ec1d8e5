using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Freezing;

/// <summary>
/// Finds the collections that were probably split after the backup, although the state cannot complete that split.
/// Their latest vectors are then only in shards that the workers would delete after the freeze.
/// </summary>
internal static class ReplacedCollections
{
    /// <summary>Returns their names in order.</summary>
    public static ImmutableArray<string> Find(IPlacementState state, IEnumerable<Shard> shards, ClusterFreeze freeze)
    {
        if (state.FeatureLevel < Level13.GuardedSplits)
        {
            return [];
        }

        var completed = CompletedReshapes.Find(state, freeze);
        var knownOriginIds = completed.SelectMany(reshape => reshape.Origins).ToImmutableSortedSet();
        var withUnknownSuccessors = shards
            .Where(shard => shard is { Retiring: false, Bootstrapped: true, Reported: null })
            .Where(shard => !knownOriginIds.Contains(shard.Id))
            .Where(shard => !CompletedReshapes.IsRedundantSuccessor(state, shard))
            .Where(shard => state.GetReplicas(shard).Any(IsReplaced))
            .Select(shard => shard.Collection);
        var undecided = state.Reshapes.Values.Except(completed)
            .Where(reshape => IsUndecided(state, reshape))
            .Select(reshape => reshape.Collection);
        return [.. withUnknownSuccessors.Union(undecided).Order(StringComparer.Ordinal)];
    }

    // Some successors have finished, or the origin is gone, and other successors have not reported.
    private static bool IsUndecided(IPlacementState state, ShardReshape reshape)
    {
        var isOriginGone = state.FindShard(reshape.Id) is { Reported: null } origin
            && state.GetReplicas(origin).Any(replica => replica.IsStopped);
        return (isOriginGone || CompletedReshapes.MayHaveTakenWrites(reshape))
            && reshape.Successors.Any(id => state.FindShard(id)!.Reported is null);
    }

    private static bool IsReplaced(Replica replica) =>
        replica is { IsStopped: true, Worker: { } worker } && MayRunUnknownSuccessor(worker);

    private static bool MayRunUnknownSuccessor(Worker worker) =>
        worker.StrangeShardId != 0 && worker.Capabilities.Contains(WorkerCapability.Split);
}
