using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;

namespace Vectron.PlacementDriver.Simulator.Tests.Contract.Checks;

/// <summary>Checks the epochs of shards.</summary>
internal sealed class ShardEpochCheck : IContractCheck
{
    public string Name => "shard-epoch";

    public string Rule => "A shard's epoch starts at 1 and never goes backwards.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        foreach (var (shardId, epoch) in GetReportedEpochs(exchange))
        {
            if (epoch == 0)
            {
                yield return $"shard {shardId} has epoch 0";
            }
            else if (cluster.Shards.TryGetValue(shardId, out var knownShard) && epoch < knownShard.Epoch)
            {
                yield return $"shard {shardId} has epoch {epoch}, but earlier it had epoch {knownShard.Epoch}";
            }
        }
    }

    private static IEnumerable<(ulong ShardId, ulong Epoch)> GetReportedEpochs(Exchange exchange) => exchange.Response switch
    {
        GetCollectionStatusResponse status => status.Shards.Select(shard => ((ulong)shard.ShardId, shard.ShardEpoch)),
        GetWorkerResponse worker => [(worker.ShardId, worker.ShardEpoch)],
        _ => exchange.AssignedShards.Select(item => (item.ShardId, item.Epoch)),
    };
}
