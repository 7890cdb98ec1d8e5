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
    /// <param name="changes">The difference between the two.</param>
    /// <returns>
    /// The old and new route of each shard, as <see cref="ShardRouter.RouteOf"/> returns them. Each shard appears once.
    /// </returns>
    public static ImmutableArray<EntityChange<ShardStatus>> Find(PlacementSnapshot before, PlacementSnapshot after, StateChanges changes)
    {
        if (changes.Count == 0 && after.MovingShards.IsEmpty && before.FeatureLevel == after.FeatureLevel)
        {
            return [];
        }

        var found = ImmutableArray.CreateBuilder<EntityChange<ShardStatus>>();
        foreach (var id in FindAffected(before, after, changes))
        {
            var (old, now) = (FindRoute(before, id), FindRoute(after, id));
            if (old?.Shard != now?.Shard || !TargetIds(old).SequenceEqual(TargetIds(now)))
            {
                found.Add(new EntityChange<ShardStatus>(old, now));
            }
        }

        return found.ToImmutable();
    }

    private static IEnumerable<ulong> FindAffected(PlacementSnapshot before, PlacementSnapshot after, StateChanges changes)
    {
        // The feature level and trust_replicas both affect which replicas count as complete, so any route may change.
        if (before.FeatureLevel != after.FeatureLevel || before.Settings.TrustsReplicas != after.Settings.TrustsReplicas)
        {
            return before.Shards.Keys.Union(after.Shards.Keys);
        }

        var affected = new SortedSet<ulong>();
        foreach (var (old, now) in changes.Shards)
        {
            affected.Add((old ?? now)!.Id);
        }

        foreach (var (old, now) in changes.Workers)
        {
            if (!HasSameRoutingFields(old, now))
            {
                affected.UnionWith((now ?? old)!.Shards);
                affected.UnionWith(old?.Copies ?? []);
                affected.UnionWith(now?.Copies ?? []);
            }
        }

        // A member learns the newest epoch from a heartbeat response. That changes the route, but neither the worker
        // nor the shard.
        foreach (var id in after.MovingShards)
        {
            if (after.Shards[id].Move is { Phase: MovePhase.Adding or MovePhase.Removing })
            {
                affected.Add(id);
            }
        }

        return affected;
    }

    // Compares everything about a worker that ShardRouter looks at.
    private static bool HasSameRoutingFields(Worker? old, Worker? now) =>
        old is not null
        && now is not null
        && old.IsServing == now.IsServing
        && old.IsRetired == now.IsRetired
        && old.MayBeStopped == now.MayBeStopped
        && old.IsSearchOnly == now.IsSearchOnly
        && old.Copies == now.Copies
        && old.EarlierIndexes is null == now.EarlierIndexes is null
        && old.HungShards == now.HungShards
        && old.StoppedShards == now.StoppedShards;

    private static ShardStatus? FindRoute(PlacementSnapshot snapshot, ulong id) =>
        snapshot.Shards.TryGetValue(id, out var shard) ? ShardRouter.RouteOf(snapshot, shard) : null;

    private static IEnumerable<ulong> TargetIds(ShardStatus? route) => route?.Targets.Select(worker => worker.Id) ?? [];
}
