using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Shards;

/// <summary>
/// Finds the routes that a log entry changed. A route can change even if its shard does not, for example when the
/// shard's leader goes silent or hangs.
/// </summary>
public static class RouteChanges
{
    /// <summary>Finds the shards whose routes an entry changed.</summary>
    /// <param name="before">The state before the entry.</param>
    /// <param name="after">The state after the entry.</param>
    /// <param name="changes">The changes that the entry made.</param>
    /// <returns>
    /// The old and new route of each shard, as <see cref="ShardRouter.GetRoute"/> returns them. Each shard appears once.
    /// </returns>
    public static ImmutableArray<EntityChange<ShardStatus>> Find(PlacementSnapshot before, PlacementSnapshot after, StateChanges changes)
    {
        if (changes.Count == 0 && after.MovingShards.IsEmpty && before.FeatureLevel == after.FeatureLevel)
        {
            return [];
        }

        var routeChanges = ImmutableArray.CreateBuilder<EntityChange<ShardStatus>>();
        foreach (var id in FindAffectedShardIds(before, after, changes))
        {
            var (previous, current) = (FindRoute(before, id), FindRoute(after, id));
            if (previous?.Shard != current?.Shard || !GetTargetIds(previous).SequenceEqual(GetTargetIds(current)))
            {
                routeChanges.Add(new EntityChange<ShardStatus>(previous, current));
            }
        }

        return routeChanges.ToImmutable();
    }

    private static IEnumerable<ulong> FindAffectedShardIds(PlacementSnapshot before, PlacementSnapshot after, StateChanges changes)
    {
        // The feature level and the trust_replicas setting both affect which replicas count as complete. If either
        // changes, any route may change.
        if (before.FeatureLevel != after.FeatureLevel || before.Settings.TrustsReplicas != after.Settings.TrustsReplicas)
        {
            return before.Shards.Keys.Union(after.Shards.Keys);
        }

        var affectedIds = new SortedSet<ulong>();
        foreach (var (previous, current) in changes.Shards)
        {
            affectedIds.Add((previous ?? current)!.Id);
        }

        foreach (var (previous, current) in changes.Workers)
        {
            if (!HasSameRoutingFields(previous, current))
            {
                affectedIds.UnionWith((current ?? previous)!.Shards);
                affectedIds.UnionWith(previous?.Copies ?? []);
                affectedIds.UnionWith(current?.Copies ?? []);
            }
        }

        // During a move, a route also changes when a member learns the newest epoch from a heartbeat response. This is
        // not listed as a change of the worker or the shard, so shards in the Adding or Removing phase are always checked.
        foreach (var id in after.MovingShards)
        {
            if (after.Shards[id].Move is { Phase: MovePhase.Adding or MovePhase.Removing })
            {
                affectedIds.Add(id);
            }
        }

        return affectedIds;
    }

    // Compares all worker properties that ShardRouter reads. EarlierIndexes is set while a restarted worker has not yet
    // shown that its replicas are up to date.
    private static bool HasSameRoutingFields(Worker? previous, Worker? current) =>
        previous is not null
        && current is not null
        && previous.IsServing == current.IsServing
        && previous.IsRetired == current.IsRetired
        && previous.MayBeStoppedForMaintenance == current.MayBeStoppedForMaintenance
        && previous.IsSearchOnly == current.IsSearchOnly
        && previous.Copies == current.Copies
        && previous.EarlierIndexes is null == current.EarlierIndexes is null
        && previous.HungShards == current.HungShards
        && previous.StoppedShards == current.StoppedShards;

    private static ShardStatus? FindRoute(PlacementSnapshot snapshot, ulong id) =>
        snapshot.Shards.TryGetValue(id, out var shard) ? ShardRouter.GetRoute(snapshot, shard) : null;

    private static IEnumerable<ulong> GetTargetIds(ShardStatus? route) => route?.Targets.Select(worker => worker.Id) ?? [];
}
