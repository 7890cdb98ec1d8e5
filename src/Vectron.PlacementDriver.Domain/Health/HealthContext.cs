using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>The input of the checkers: one state, plus derived data that the checkers share. Not thread-safe.</summary>
internal sealed class HealthContext(PlacementSnapshot snapshot, PlacementContext placement)
{
    private readonly List<(CollectionPlacement Rules, RuleWorkers Workers)> byRules = [];
    private (string Collection, RuleWorkers Workers) lastLookup = ("", null!);
    private SortedDictionary<ulong, int>? recentRemovalsByWorker;
    private bool? hasRules;
    private int? healthyStorageWorkers;

    public HealthContext(PlacementSnapshot snapshot)
        : this(snapshot, new PlacementContext(snapshot, isLimited: false))
    {
    }

    public PlacementSnapshot Snapshot => snapshot;

    /// <summary>The shards that are checked, ascending.</summary>
    public IEnumerable<Shard> Shards => snapshot.Shards.Values.Where(IsChecked);

    /// <summary>Whether any collection has placement rules.</summary>
    public bool HasRules => hasRules ??= snapshot.Collections.Values.Any(collection => !collection.Placement.AllowsAll);

    /// <summary>The number of workers that send heartbeats and are not search-only.</summary>
    public int HealthyStorageWorkers => healthyStorageWorkers ??= snapshot.Workers.Values.Count(worker => worker is { Healthy: true, IsSearchOnly: false });

    /// <summary>Whether a shard serves keys, so that its health matters.</summary>
    public static bool IsChecked(Shard shard) => shard is { Retiring: false, IsForming: false };

    /// <summary>The workers that satisfy the rules of a shard's collection.</summary>
    public RuleWorkers WorkersFor(Shard shard)
    {
        if (lastLookup.Workers is null || (HasRules && lastLookup.Collection != shard.Collection))
        {
            lastLookup = (shard.Collection, WorkersFor(snapshot.FindCollection(shard.Collection)?.Placement ?? CollectionPlacement.Anywhere));
        }

        return lastLookup.Workers;
    }

    /// <summary>The workers that satisfy the given rules.</summary>
    public RuleWorkers WorkersFor(CollectionPlacement rules)
    {
        foreach (var known in byRules)
        {
            if (known.Rules == rules)
            {
                return known.Workers;
            }
        }

        byRules.Add((rules, new RuleWorkers(placement, rules)));
        return byRules[^1].Workers;
    }

    /// <summary>Counts the replicas that left a worker so recently that its heartbeats may not show the free space yet.</summary>
    public int CountRecentlyRemovedReplicas(ulong workerId)
    {
        if (recentRemovalsByWorker is null)
        {
            recentRemovalsByWorker = [];
            foreach (var shard in snapshot.Shards.Values)
            {
                foreach (var former in shard.FormerHosts)
                {
                    if (former.WasMember && snapshot.ClockUnixMs - former.UnixMs < snapshot.Settings.UnhealthyAfterMs)
                    {
                        recentRemovalsByWorker[former.WorkerId] = recentRemovalsByWorker.GetValueOrDefault(former.WorkerId) + 1;
                    }
                }
            }
        }

        return recentRemovalsByWorker.GetValueOrDefault(workerId);
    }
}
