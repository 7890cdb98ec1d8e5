using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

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

        var shardIds = status.Shards.Select(shard => (ulong)shard.ShardId).Order().ToArray();
        if (exchange.RecordedResponse is GetCollectionStatusResponse recorded
            && recorded.Shards.Select(shard => (ulong)shard.ShardId).Order().ToArray() is var expected
            && !shardIds.SequenceEqual(expected))
        {
            yield return $"'{request.Name}' has shards {string.Join(", ", shardIds)}, "
                + $"but the recording has {string.Join(", ", expected)}";
        }

        if (cluster.FindExistingCollection(request.Name) is { IsShardListComplete: true } knownCollection && !knownCollection.ShardIds.SetEquals(shardIds))
        {
            yield return $"'{request.Name}' has shards {string.Join(", ", shardIds)}, "
                + $"but earlier it had {string.Join(", ", knownCollection.ShardIds)}";
        }

        foreach (var shard in shardIds)
        {
            if (cluster.Shards.GetValueOrDefault(shard)?.Collection is { } owner && owner != request.Name)
            {
                yield return $"shard {shard} of '{request.Name}' already belongs to '{owner}'";
            }
        }
    }
}
