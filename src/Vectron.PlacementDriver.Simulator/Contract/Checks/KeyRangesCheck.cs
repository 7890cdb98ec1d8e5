using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Routing;

namespace Vectron.PlacementDriver.Simulator.Contract.Checks;

/// <summary>Checks how a collection's shards split the key space.</summary>
internal sealed class KeyRangesCheck : IContractCheck
{
    public string Name => "key-ranges";

    public string Rule =>
        "A collection's key ranges are ordered and cover the key space without gaps or overlaps. At creation they are equal in size.";

    public IEnumerable<string> FindBreaches(Exchange exchange, ObservedCluster cluster)
    {
        if (exchange.Response is not GetCollectionStatusResponse { Shards.Count: > 0 } status)
        {
            yield break;
        }

        foreach (var gap in FindGaps(status))
        {
            yield return gap;
        }

        // After a split or merge, the ranges are no longer equal in size.
        if (status.Shards.Any(shard => cluster.ReshapedShardIds.Contains(shard.ShardId)))
        {
            yield break;
        }

        var expected = KeyRange.SplitWhole(status.Shards.Count);
        for (var i = 0; i < expected.Length; i++)
        {
            var shard = status.Shards[i];
            if (shard.KeyRangeStart != expected[i].Start || shard.KeyRangeEnd != expected[i].End)
            {
                yield return $"shard {shard.ShardId} ({i + 1} of {expected.Length}) "
                    + $"has the key range {shard.KeyRangeStart} to {shard.KeyRangeEnd}, not {expected[i].Start} to {expected[i].End}";
            }
        }
    }

    private static IEnumerable<string> FindGaps(GetCollectionStatusResponse status)
    {
        ulong expectedStart = 0;
        foreach (var shard in status.Shards)
        {
            if (shard.KeyRangeStart != expectedStart)
            {
                yield return $"shard {shard.ShardId} starts at {shard.KeyRangeStart}, expected {expectedStart}";
            }

            expectedStart = unchecked(shard.KeyRangeEnd + 1);
        }

        // After a range that ends at the last key, expectedStart has wrapped around to 0.
        if (expectedStart != 0)
        {
            yield return $"the last shard ends at {unchecked(expectedStart - 1)}, not at the last key";
        }
    }
}
