namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

/// <summary>Checks that a shard has the same definition wherever it is shown.</summary>
internal sealed class ShardDefinitionCheck : IContractCheck
{
    public string Name => "shard-definition";

    public string Rule =>
        "A shard's collection, range, dimension and distance never change.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        foreach (var item in exchange.Assignments?.Items ?? [])
        {
            if (cluster.Shards.GetValueOrDefault(item.ShardId) is { } knownShard
                && (knownShard.Collection != item.Collection || knownShard.Range != item.Range))
            {
                yield return $"shard {item.ShardId} has collection '{item.Collection}' and key range {item.Range.Start} to {item.Range.End}, "
                    + $"but earlier it had '{knownShard.Collection}' and {knownShard.Range.Start} to {knownShard.Range.End}";
            }

            // Skip the shards of a deleted collection, because a newer collection may have reused its name.
            if (cluster.DeletedShards.ContainsKey(item.ShardId))
            {
                continue;
            }

            if (cluster.Collections.GetValueOrDefault(item.Collection) is not { } collection)
            {
                yield return $"shard {item.ShardId} belongs to '{item.Collection}', which was never created";
            }
            else if (collection.Dimension != item.Dimension || collection.Distance != item.Distance)
            {
                yield return $"shard {item.ShardId} has dimension {item.Dimension} and distance '{item.Distance}', "
                    + $"but '{collection.Name}' has {collection.Dimension} and '{collection.Distance}'";
            }
        }
    }
}
