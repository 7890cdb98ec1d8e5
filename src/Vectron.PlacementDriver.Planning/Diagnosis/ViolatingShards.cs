using Vectron.PlacementDriver.Planning.Checkers;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Planning.Diagnosis;

/// <summary>The shards that violate one checker's rule.</summary>
/// <remarks>
/// The workers are collected along with the shards, while a shard's records are still in the processor's cache. A
/// second pass over the shards of a large cluster would take much longer.
/// </remarks>
internal sealed class ViolatingShards(ShardChecker checker)
{
    private string? lastCollection;

    public ShardChecker Checker => checker;

    /// <summary>The shards, in ascending order.</summary>
    public List<ulong> ShardIds { get; } = [];

    /// <summary>The collections of these shards.</summary>
    public SortedSet<string> Collections { get; } = new(StringComparer.Ordinal);

    /// <summary>The workers whose replicas of these shards are missing.</summary>
    public IdSet WorkersWithMissingReplica { get; } = new();

    /// <summary>Adds a shard to each list whose rule it violates. Shards must come in order of id.</summary>
    public static void Check(HealthContext context, in ShardTally tally, ReadOnlySpan<ViolatingShards> lists)
    {
        var shard = tally.Shard;
        ulong[]? missingIds = null;
        foreach (var list in lists)
        {
            if (!list.Checker.IsViolated(context, tally))
            {
                continue;
            }

            list.ShardIds.Add(shard.Id);
            list.AddCollection(shard.Collection);
            missingIds ??= FindWorkersWithMissingReplica(context.Snapshot, shard);
            foreach (var workerId in missingIds)
            {
                list.WorkersWithMissingReplica.Add(workerId);
            }
        }
    }

    // A collection's shards usually follow each other, which saves most searches of the set.
    private void AddCollection(string name)
    {
        if (name != lastCollection)
        {
            Collections.Add(name);
            lastCollection = name;
        }
    }

    private static ulong[] FindWorkersWithMissingReplica(PlacementSnapshot snapshot, Shard shard)
    {
        ulong[] workerIds = [];
        foreach (var replica in snapshot.GetReplicas(shard))
        {
            if (IsMissing(replica))
            {
                workerIds = [.. workerIds, replica.WorkerId];
            }
        }

        return workerIds;
    }

    // A replica that runs is missing too if it does not keep up with its group, or if its worker has just crashed.
    private static bool IsMissing(in Replica replica) =>
        replica is not { IsLive: true, OutsideSinceUnixMs: null }
            or { Health: ReplicaHealth.Hung } or { IsBehind: true } or { Worker.IsSuspect: true };
}
