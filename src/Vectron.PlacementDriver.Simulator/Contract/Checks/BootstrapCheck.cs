namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

/// <summary>Checks that the driver never sets the bootstrap flag for a group that has already started.</summary>
internal sealed class BootstrapCheck : IContractCheck
{
    private readonly HashSet<ulong> bootstrappedShards = [];

    public string Name => "bootstrap";

    public string Rule => "The bootstrap flag is true only until a leader is reported.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        foreach (var item in exchange.Assignments?.Items ?? [])
        {
            var hadLeader = cluster.Shards.GetValueOrDefault(item.ShardId) is { WasLeaderReported: true };
            var hasStarted = hadLeader || bootstrappedShards.Contains(item.ShardId);
            if (item.ShouldBootstrap && hasStarted)
            {
                yield return $"shard {item.ShardId} has bootstrap = true although "
                    + (hadLeader ? "a leader was reported" : "an earlier list had bootstrap = false");
            }

            if (!item.ShouldBootstrap)
            {
                bootstrappedShards.Add(item.ShardId);
            }
        }
    }
}
