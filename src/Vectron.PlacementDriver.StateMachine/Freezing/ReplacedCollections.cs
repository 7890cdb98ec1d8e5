using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Freezing;

/// <summary>
/// Finds the collections that were probably split after the backup. Their vectors are then only in shards that the
/// state does not know, and that the workers delete once the freeze ends.
/// </summary>
internal static class ReplacedCollections
{
    /// <summary>Returns their names in order. Scans all shards if a worker runs an unknown one.</summary>
    public static ImmutableArray<string> Find(IPlacementState state, IEnumerable<Shard> shards, ClusterFreeze freeze)
    {
        if (state.FeatureLevel < FeatureLevels.GuardedSplits || !state.AllWorkers.Any(MayRunUnknownSuccessor))
        {
            return [];
        }

        var knownOriginIds = CompletedReshapes.Find(state, freeze).SelectMany(reshape => reshape.Origins).ToArray();
        return
        [
            .. shards.Where(shard => shard is { Retiring: false, Bootstrapped: true, Reported: null })
                .Where(shard => !knownOriginIds.Contains(shard.Id))
                .Where(shard => !CompletedReshapes.IsRedundantSuccessor(state, shard))
                .Where(shard => state.GetReplicas(shard).Any(IsReplaced))
                .Select(shard => shard.Collection)
                .Distinct()
                .Order(StringComparer.Ordinal),
        ];
    }

    private static bool IsReplaced(Replica replica) =>
        replica is { IsStopped: true, Worker: { } worker } && MayRunUnknownSuccessor(worker);

    private static bool MayRunUnknownSuccessor(Worker worker) =>
        worker.StrangeShardId != 0 && worker.Capabilities.Contains(WorkerCapability.Split);
}
