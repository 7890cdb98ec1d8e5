using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Takeover;

/// <summary>
/// Finds each collection's replication factor, and compares it with the number of each shard's replicas. The old driver
/// does not reveal its own factor, and a wrong one would remove complete replicas or add empty ones.
/// </summary>
/// <param name="cluster">The cluster to import.</param>
/// <param name="namedFactor">The operator's factor for all collections; null to go by their shards.</param>
internal sealed class ReplicaCountCheck(OldClusterState cluster, int? namedFactor)
{
    private readonly ShardStatus[] shards = [.. cluster.Collections.SelectMany(collection => collection.Shards)];

    /// <summary>
    /// The factor to import: the operator's, or else the fewest replicas that one of the collection's shards has.
    /// </summary>
    public static int GetFactor(GetCollectionStatusResponse collection, int? namedFactor) =>
        namedFactor ?? collection.Shards.Select(shard => shard.Replicas.Count).DefaultIfEmpty().Min();

    /// <summary>Returns the problems that prevent the import.</summary>
    public IEnumerable<string> FindObstacles() =>
        namedFactor is { } factor ? CheckNamedFactor(factor) : FindUnclearFactors();

    /// <summary>Says which replicas will be dropped, removed or added.</summary>
    public IEnumerable<string> GetNotes()
    {
        var droppedCount = cluster.DroppedReplicaCounts.Values.Sum();
        if (droppedCount > 0)
        {
            yield return $"replicas on search-only workers: {droppedCount}; "
                + "they are left out, because such workers take no part in a shard's group";
        }

        if (!FindObstacles().Any())
        {
            foreach (var (factor, count) in FindShardsWithExtras().CountBy(extra => extra.Factor))
            {
                yield return $"shards with more than {Plural.Of(factor, "replica")}: {count}; once repair is "
                    + "resumed, the extra replicas will be removed after a scrub has shown that this loses nothing";
            }
        }

        var lowCounts = shards.Select(shard => shard.Replicas.Count).Where(count => count < namedFactor).ToArray();
        if (lowCounts.Length > 0)
        {
            yield return $"shards with fewer than {namedFactor} replicas: {lowCounts.Length}; once repair is resumed, "
                + "they get new replicas, which start empty on unchanged workers. "
                + AdviseLowerFactor(lowCounts.Min());
        }
    }

    private IEnumerable<string> CheckNamedFactor(int factor)
    {
        if (shards.MaxBy(CountOriginalMembers) is { } largest && CountOriginalMembers(largest) > factor)
        {
            var count = CountOriginalMembers(largest);
            yield return $"shard {largest.ShardId} has {Plural.Of(count, "original replica")}, but the replication "
                + $"factor is {factor}: import with --replication-factor {count}";
        }
    }

    // A factor above the fewest replicas adds empty ones. One below the most original members removes complete ones.
    private IEnumerable<string> FindUnclearFactors()
    {
        foreach (var collection in cluster.Collections.Where(collection => collection.Shards.Count > 0))
        {
            var fewest = GetFactor(collection, namedFactor: null);
            var mostOriginal = collection.Shards.Max(CountOriginalMembers);
            if (fewest != mostOriginal)
            {
                yield return $"the replication factor of '{collection.Name}' is unclear: its smallest shard has "
                    + $"{Plural.Of(fewest, "replica")}, and the most original replicas in one shard are "
                    + $"{mostOriginal}. Pass the old driver's factor as --replication-factor";
            }
        }
    }

    // A factor that suits the smallest shard would make the driver remove the complete replicas of larger ones.
    private string AdviseLowerFactor(int lowestCount)
    {
        if (shards.Any(shard => CountOriginalMembers(shard) > lowestCount))
        {
            return "A lower --replication-factor can cost other shards a complete replica: "
                + "see docs/appendices/migration.md#shards-with-too-few-replicas";
        }

        return $"If the old driver's factor is {lowestCount}, pass --replication-factor {lowestCount} to the import, "
            + "or to 'vectron-pd placement set' before you resume";
    }

    private IEnumerable<(ShardStatus Shard, int Factor)> FindShardsWithExtras() =>
        from collection in cluster.Collections
        let factor = GetFactor(collection, namedFactor)
        from shard in collection.Shards
        where shard.Replicas.Count > factor
        select (shard, factor);

    // Each epoch after the first may have added a member. The driver applies the same rule, but to one part at a time,
    // so it would refuse a large import halfway.
    private int CountOriginalMembers(ShardStatus shard)
    {
        var changeCount = Math.Max(cluster.GetEpochToImport(shard), 1) - 1;
        return shard.Replicas.Count - (int)Math.Min(changeCount, (ulong)shard.Replicas.Count);
    }
}
