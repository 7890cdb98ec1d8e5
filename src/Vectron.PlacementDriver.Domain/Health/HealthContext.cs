using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>The input of the checkers: one state, plus derived data that the checkers share. Not thread-safe.</summary>
internal sealed class HealthContext(PlacementSnapshot snapshot, PlacementContext placement)
{
    private readonly List<(CollectionPlacement Rules, MatchingWorkers Workers)> workersByRules = [];
    private (string Collection, MatchingWorkers Workers) lastLookup = ("", null!);
    private SortedDictionary<ulong, int>? recentRemovalsByWorker;
    private SortedDictionary<ulong, ulong>? unprovenShardByMember;
    private bool? hasPlacementRules;
    private int? healthyStorageWorkerCount;

    public HealthContext(PlacementSnapshot snapshot)
        : this(snapshot, new PlacementContext(snapshot, enforcesMoveLimits: false))
    {
    }

    public PlacementSnapshot Snapshot => snapshot;

    /// <summary>The shards to check, in ascending order of id.</summary>
    public IEnumerable<Shard> Shards => snapshot.Shards.Values.Where(ShouldCheck);

    /// <summary>Whether any collection has placement rules.</summary>
    public bool HasPlacementRules => hasPlacementRules ??= snapshot.Collections.Values.Any(collection => !collection.Placement.IsUnrestricted);

    /// <summary>The number of workers that send heartbeats and are not search-only.</summary>
    public int HealthyStorageWorkerCount => healthyStorageWorkerCount ??= snapshot.Workers.Values.Count(worker => worker is { Healthy: true, IsSearchOnly: false });

    /// <summary>Whether to check a shard's health. Retiring and forming shards are skipped.</summary>
    public static bool ShouldCheck(Shard shard) => shard is { Retiring: false, IsForming: false };

    /// <summary>The workers that satisfy the rules of a shard's collection.</summary>
    public MatchingWorkers GetMatchingWorkers(Shard shard)
    {
        if (lastLookup.Workers is null || (HasPlacementRules && lastLookup.Collection != shard.Collection))
        {
            lastLookup = (shard.Collection, GetMatchingWorkers(snapshot.FindCollection(shard.Collection)?.Placement ?? CollectionPlacement.Anywhere));
        }

        return lastLookup.Workers;
    }

    /// <summary>The workers that satisfy the given rules.</summary>
    public MatchingWorkers GetMatchingWorkers(CollectionPlacement rules)
    {
        foreach (var cached in workersByRules)
        {
            if (cached.Rules == rules)
            {
                return cached.Workers;
            }
        }

        workersByRules.Add((rules, new MatchingWorkers(placement, rules)));
        return workersByRules[^1].Workers;
    }

    /// <summary>
    /// Finds a shard without any proven replica of which the worker is or was a member; 0 for none. The worker's disk
    /// may then hold the last copy, even if the shard has left it or the disk was declared lost.
    /// </summary>
    public ulong FindShardThatMayNeedDisk(ulong workerId)
    {
        if (unprovenShardByMember is null)
        {
            unprovenShardByMember = [];
            foreach (var shard in Shards.Where(shard => shard.Bootstrapped && !snapshot.GetReplicas(shard).Any(replica => replica.IsProven)))
            {
                foreach (var id in shard.Replicas.Concat(shard.FormerHosts.Where(former => former.WasMember).Select(former => former.WorkerId)))
                {
                    unprovenShardByMember.TryAdd(id, shard.Id);
                }
            }
        }

        return unprovenShardByMember.GetValueOrDefault(workerId);
    }

    /// <summary>
    /// Counts the replicas that were recently removed from a worker. The worker's heartbeats might not show the freed
    /// disk space yet.
    /// </summary>
    public int CountRecentlyRemovedReplicas(ulong workerId)
    {
        if (recentRemovalsByWorker is null)
        {
            recentRemovalsByWorker = [];
            foreach (var shard in snapshot.Shards.Values)
            {
                foreach (var formerHost in shard.FormerHosts)
                {
                    if (formerHost.WasMember && snapshot.ClockUnixMs - formerHost.UnixMs < snapshot.Settings.UnhealthyAfterMs)
                    {
                        recentRemovalsByWorker[formerHost.WorkerId] = recentRemovalsByWorker.GetValueOrDefault(formerHost.WorkerId) + 1;
                    }
                }
            }
        }

        return recentRemovalsByWorker.GetValueOrDefault(workerId);
    }
}
