using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Contract;

namespace Vectron.PlacementDriver.Simulator.Tests.Contract.Checks;

/// <summary>Checks the shard ids of collections.</summary>
internal sealed class ShardIdsCheck : IContractCheck
{
    public string Name => "shard-ids";

    public string Rule =>
        "A collection's shard ids never change and belong to no other collection. When recorded calls are replayed, the ids match the recording.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        if (exchange is not
            { Request: GetCollectionStatusRequest request, Response: GetCollectionStatusResponse status })
        {
            yield break;
        }

        var shardIds = GetSortedShardIds(status);
        if (exchange.RecordedResponse is GetCollectionStatusResponse recorded)
        {
            var recordedIds = GetSortedShardIds(recorded);
            if (!shardIds.SequenceEqual(recordedIds))
            {
                yield return $"'{request.Name}' has shards {string.Join(", ", shardIds)}, "
                    + $"but the recording has {string.Join(", ", recordedIds)}";
            }
        }

        var knownCollection = cluster.FindCertainCollection(request.Name);
        if (knownCollection is { IsShardListComplete: true } && !knownCollection.ShardIds.SetEquals(shardIds))
        {
            yield return $"'{request.Name}' has shards {string.Join(", ", shardIds)}, "
                + $"but earlier it had {string.Join(", ", knownCollection.ShardIds)}";
        }

        foreach (var shardId in shardIds)
        {
            if (cluster.Shards.TryGetValue(shardId, out var knownShard) && knownShard.Collection != request.Name)
            {
                yield return $"shard {shardId} of '{request.Name}' already belongs to '{knownShard.Collection}'";
            }
        }
    }

    private static ulong[] GetSortedShardIds(GetCollectionStatusResponse status) =>
        [.. status.Shards.Select(shard => (ulong)shard.ShardId).Order()];
}
