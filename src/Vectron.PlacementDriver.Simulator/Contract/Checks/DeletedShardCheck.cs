namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

/// <summary>Checks how shards of deleted collections are listed.</summary>
internal sealed class DeletedShardCheck : IContractCheck
{
    public string Name => "deleted-shard";

    public string Sentence =>
        "A shard of a deleted collection may stay in assignment lists only with a higher epoch.";

    public IEnumerable<string> Examine(Exchange exchange, ObservedCluster cluster)
    {
        foreach (var item in exchange.Assignments?.Items ?? [])
        {
            if (cluster.Retired.TryGetValue(item.ShardId, out var retired)
                && exchange.Retirements >= retired.Number
                && item.Epoch <= retired.Epoch)
            {
                yield return $"shard {item.ShardId} of '{item.Collection}' is still listed at epoch {item.Epoch}";
            }
        }
    }
}
