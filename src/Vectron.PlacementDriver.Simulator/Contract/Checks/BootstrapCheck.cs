namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

/// <summary>Checks when a group may be bootstrapped.</summary>
internal sealed class BootstrapCheck : IContractCheck
{
    private readonly HashSet<ulong> ended = [];

    public string Name => "bootstrap";

    public string Sentence => "bootstrap is true until a leader was reported and never afterwards.";

    public IEnumerable<string> Examine(Exchange exchange, ObservedCluster cluster)
    {
        foreach (var item in exchange.Assignments?.Items ?? [])
        {
            var led = cluster.Shards.GetValueOrDefault(item.ShardId) is { Led: true };
            if (item.Bootstrap && (led || ended.Contains(item.ShardId)))
            {
                yield return $"shard {item.ShardId} has bootstrap = true although "
                    + (led ? "a leader was reported" : "an earlier list had false");
            }

            if (!item.Bootstrap)
            {
                ended.Add(item.ShardId);
            }
        }
    }
}
