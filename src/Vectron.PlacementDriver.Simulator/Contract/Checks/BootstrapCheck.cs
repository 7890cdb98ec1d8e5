namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

/// <summary>Checks when a group may be bootstrapped.</summary>
internal sealed class BootstrapCheck : IContractCheck
{
    private readonly HashSet<ulong> bootstrappedShards = [];

    public string Name => "bootstrap";

    public string Sentence => "bootstrap is true until a leader was reported and never afterwards.";

    public IEnumerable<string> Examine(Exchange exchange, ObservedCluster cluster)
    {
        foreach (var item in exchange.Assignments?.Items ?? [])
        {
            var hadLeader = cluster.Shards.GetValueOrDefault(item.ShardId) is { Led: true };
            if (item.Bootstrap && (hadLeader || bootstrappedShards.Contains(item.ShardId)))
            {
                yield return $"shard {item.ShardId} has bootstrap = true although "
                    + (hadLeader ? "a leader was reported" : "an earlier list had bootstrap = false");
            }

            if (!item.Bootstrap)
            {
                bootstrappedShards.Add(item.ShardId);
            }
        }
    }
}
