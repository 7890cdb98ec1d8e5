using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Cli.Takeover;

/// <summary>
/// Compares the number of each shard's replicas with the replication factor. The old driver does not reveal its own
/// factor, and a wrong one would remove complete replicas or add empty ones.
/// </summary>
/// <param name="cluster">The cluster to import.</param>
/// <param name="factor">The number of replicas that each shard should have.</param>
/// <param name="featureLevel">The new cluster's feature level.</param>
internal sealed class ReplicaCountCheck(OldClusterState cluster, int factor, uint featureLevel)
{
    private const uint LevelForExtraReplicas = 8;

    private readonly ShardStatus[] shards = [.. cluster.Collections.SelectMany(collection => collection.Shards)];

    /// <summary>Returns the problem that prevents the import, if there is one.</summary>
    public IEnumerable<string> FindObstacles()
    {
        if (shards.MaxBy(CountOriginalMembers) is { } largest && CountOriginalMembers(largest) > factor)
        {
            var count = CountOriginalMembers(largest);
            yield return $"shard {largest.ShardId} has {Plural.Of(count, "original replica")}, but the replication "
                + $"factor is {factor}: import with --replication-factor {count}";
        }
        else if (featureLevel < LevelForExtraReplicas && shards.FirstOrDefault(HasExtras) is { } example)
        {
            yield return $"shard {example.ShardId} has {example.Replicas.Count} replicas instead of {factor}. Extra "
                + $"replicas need feature level {LevelForExtraReplicas}, but the new cluster is at level "
                + $"{featureLevel}: start or upgrade all its nodes. A higher --replication-factor would add empty "
                + "replicas to the other shards";
        }
    }

    /// <summary>Says which replicas will be dropped, removed or added.</summary>
    public IEnumerable<string> GetNotes()
    {
        var droppedCount = cluster.DroppedReplicaCounts.Values.Sum();
        if (droppedCount > 0)
        {
            yield return $"replicas on search-only workers: {droppedCount}; "
                + "they are left out, because such workers take no part in a shard's group";
        }

        var countWithExtras = shards.Count(HasExtras);
        if (countWithExtras > 0 && !FindObstacles().Any())
        {
            yield return $"shards with more than {Plural.Of(factor, "replica")}: {countWithExtras}; once repair is "
                + "resumed, the extra replicas will be removed after a scrub has shown that this loses nothing";
        }

        var lowCounts = shards.Select(shard => shard.Replicas.Count).Where(count => count < factor).ToArray();
        if (lowCounts.Length > 0)
        {
            yield return $"shards with fewer than {factor} replicas: {lowCounts.Length}; once repair is resumed, they "
                + $"get new replicas, which start empty on unchanged workers. {AdviseLowerFactor(lowCounts.Min())}";
        }
    }

    // A factor that suits the smallest shard would make the driver remove the complete replicas of larger ones.
    private string AdviseLowerFactor(int lowestCount)
    {
        if (shards.Any(shard => CountOriginalMembers(shard) > lowestCount))
        {
            return "A lower --replication-factor can cost other shards a complete replica: "
                + "see docs/migration.md#shards-with-too-few-replicas";
        }

        return $"If the old driver's factor is {lowestCount}, pass --replication-factor {lowestCount} to the import, "
            + "or to 'vectron-pd placement set' before you resume";
    }

    private bool HasExtras(ShardStatus shard) => shard.Replicas.Count > factor;

    // Each epoch after the first may have added a member. The driver applies the same rule, but to one part at a time,
    // so it would refuse a large import halfway.
    private int CountOriginalMembers(ShardStatus shard)
    {
        var changeCount = Math.Max(cluster.GetEpochToImport(shard), 1) - 1;
        return shard.Replicas.Count - (int)Math.Min(changeCount, (ulong)shard.Replicas.Count);
    }
}
