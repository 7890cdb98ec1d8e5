using Vectron.PlacementDriver.Simulator.Contract;

namespace Vectron.PlacementDriver.Simulator.Tests.Contract.Checks;

/// <summary>Checks that the driver never sets the bootstrap flag for a group that has already started.</summary>
internal sealed class BootstrapCheck : IContractCheck
{
    private readonly HashSet<ulong> shardsListedWithoutFlag = [];

    public string Name => "bootstrap";

    public string Rule => "The bootstrap flag is true only until a leader is reported.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        foreach (var item in exchange.AssignedShards)
        {
            if (!item.ShouldBootstrap)
            {
                shardsListedWithoutFlag.Add(item.ShardId);
                continue;
            }

            if (cluster.Shards.GetValueOrDefault(item.ShardId) is { WasLeaderReported: true })
            {
                yield return $"shard {item.ShardId} has bootstrap = true although a leader was reported";
            }
            else if (shardsListedWithoutFlag.Contains(item.ShardId))
            {
                yield return
                    $"shard {item.ShardId} has bootstrap = true although an earlier list had bootstrap = false";
            }
        }
    }
}
