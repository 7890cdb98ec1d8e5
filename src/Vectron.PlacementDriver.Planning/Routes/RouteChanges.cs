using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Routes;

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
    public static ImmutableArray<EntityChange<ShardStatus>> Find(
        PlacementSnapshot before, PlacementSnapshot after, StateChanges changes)
    {
        // The feature level and the trust_replicas setting both affect which replicas count as credible. If either
        // changes, any route may change.
        var mayAllChange = before.FeatureLevel != after.FeatureLevel
            || before.Settings.TrustsReplicas != after.Settings.TrustsReplicas;
        var shardIds = mayAllChange
            ? before.Shards.Keys.Union(after.Shards.Keys)
            : FindAffectedShardIds(after, changes);
        var routeChanges = ImmutableArray.CreateBuilder<EntityChange<ShardStatus>>();
        foreach (var id in shardIds)
        {
            var previous = FindRoute(before, id);
            var current = FindRoute(after, id);
            if (!IsSameRoute(previous, current))
            {
                routeChanges.Add(new EntityChange<ShardStatus>(previous, current));
            }
        }

        return routeChanges.ToImmutable();
    }

    /// <summary>
    /// Finds the shards whose routes an entry may have changed through their own records or those of their workers, in
    /// order of id.
    /// </summary>
    /// <param name="after">The state after the entry.</param>
    /// <param name="changes">The changes that the entry made.</param>
    public static IEnumerable<ulong> FindAffectedShardIds(PlacementSnapshot after, StateChanges changes)
    {
        if (changes.Count == 0 && after.MovingShards.IsEmpty)
        {
            return [];
        }

        var affectedIds = new List<ulong>(changes.Shards.Length);

        // The changed shards include every shard that a worker has gained or lost.
        foreach (var (previous, current) in changes.Shards)
        {
            var shard = current ?? previous;
            affectedIds.Add(shard!.Id);
        }

        affectedIds.AddRange(FanOutRoutes.FindAffectedShardIds(after, changes));
        foreach (var (previous, current) in changes.Workers)
        {
            if (MayAffectRoutes(previous, current))
            {
                var worker = current ?? previous;
                affectedIds.AddRange(worker!.ShardIds.AsSpan());

                // A search-only worker can start or stop copying a shard without any change to that shard.
                affectedIds.AddRange(previous?.Copies ?? []);
                affectedIds.AddRange(current?.Copies ?? []);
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

        affectedIds.Sort();
        return affectedIds.Where((id, position) => position == 0 || id != affectedIds[position - 1]);
    }

    /// <summary>Quickly estimates how many routes an entry's changes of shards and workers affect.</summary>
    public static int EstimateCount(StateChanges changes)
    {
        var replicaCount = 0;
        foreach (var (previous, current) in changes.Workers)
        {
            if (current is { Shards.IsEmpty: false } && MayAffectRoutes(previous, current))
            {
                replicaCount += current.Shards.Count;
            }
        }

        // The changed shards are mostly those of the changed workers.
        return Math.Max(replicaCount, changes.Shards.Length);
    }

    // Any change of a worker may affect routes, unless it is known to be irrelevant.
    private static bool MayAffectRoutes(Worker? previous, Worker? current)
    {
        if (previous is null || current is null)
        {
            return true;
        }

        var previousWithIrrelevantChanges = previous with
        {
            // These change only together with the shards themselves, which the caller checks anyway.
            Shards = current.Shards,
            MovingShards = current.MovingShards,
            RetiringShards = current.RetiringShards,

            // Routes do not use these.
            DiskRelief = current.DiskRelief,
            LastShard = current.LastShard,
            LeaderlessReportUnixSeconds = current.LeaderlessReportUnixSeconds,
            LeftFolders = current.LeftFolders,
            OutdatedEpoch = current.OutdatedEpoch,
            UnreportedIndexes = current.UnreportedIndexes,
            AssignmentsRevision = current.AssignmentsRevision,
        };
        var areAllChangesIrrelevant = current.DiffersOnlyInHeartbeatData(previousWithIrrelevantChanges);
        return !areAllChangesIrrelevant;
    }

    private static ShardStatus? FindRoute(PlacementSnapshot snapshot, ulong id) =>
        snapshot.Shards.TryGetValue(id, out var shard) ? ShardRouter.GetRoute(snapshot, shard) : null;

    private static bool IsSameRoute(ShardStatus? previous, ShardStatus? current)
    {
        if (previous is null || current is null)
        {
            return previous is null && current is null;
        }

        return previous.Shard == current.Shard && GetTargetIds(previous).SequenceEqual(GetTargetIds(current));
    }

    private static IEnumerable<ulong> GetTargetIds(ShardStatus route) => route.Targets.Select(worker => worker.Id);
}
