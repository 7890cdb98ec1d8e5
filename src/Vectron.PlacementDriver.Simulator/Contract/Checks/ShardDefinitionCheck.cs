namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

/// <summary>Checks that a shard has the same definition wherever it is shown.</summary>
internal sealed class ShardDefinitionCheck : IContractCheck
{
    public string Name => "shard-definition";

    public string Rule =>
        "A shard's collection, range, dimension and distance never change.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        foreach (var item in exchange.AssignedShards)
        {
            if (FindShardChange(item, cluster) is { } change)
            {
                yield return $"shard {item.ShardId} {change}";
            }

            if (FindCollectionMismatch(item, cluster) is { } mismatch)
            {
                yield return $"shard {item.ShardId} {mismatch}";
            }
        }
    }

    private static string? FindShardChange(Assignment item, ObservedCluster cluster)
    {
        if (!cluster.Shards.TryGetValue(item.ShardId, out var knownShard))
        {
            return null;
        }

        if (knownShard.Collection == item.Collection && knownShard.Range == item.Range)
        {
            return null;
        }

        return $"has collection '{item.Collection}' and key range {item.Range.Start} to {item.Range.End}, "
            + $"but earlier it had '{knownShard.Collection}' and {knownShard.Range.Start} to {knownShard.Range.End}";
    }

    private static string? FindCollectionMismatch(Assignment item, ObservedCluster cluster)
    {
        // Skip the shards of a deleted collection, because a newer collection may have reused its name.
        if (cluster.DeletedShards.ContainsKey(item.ShardId))
        {
            return null;
        }

        if (!cluster.Collections.TryGetValue(item.Collection, out var collection))
        {
            return $"belongs to '{item.Collection}', which was never created";
        }

        if (collection.Dimension == item.Dimension && collection.Distance == item.Distance)
        {
            return null;
        }

        return $"has dimension {item.Dimension} and distance '{item.Distance}', "
            + $"but '{collection.Name}' has {collection.Dimension} and '{collection.Distance}'";
    }
}
