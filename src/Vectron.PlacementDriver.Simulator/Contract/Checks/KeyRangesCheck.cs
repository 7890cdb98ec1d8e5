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

        foreach (var problem in FindGapsAndOverlaps(status))
        {
            yield return problem;
        }

        // After a split or merge, the ranges are no longer equal in size.
        if (status.Shards.Any(shard => cluster.ReshapedShardIds.Contains(shard.ShardId)))
        {
            yield break;
        }

        foreach (var problem in FindUnequalRanges(status))
        {
            yield return problem;
        }
    }

    private static IEnumerable<string> FindGapsAndOverlaps(GetCollectionStatusResponse status)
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

        var lastShardEnd = status.Shards[^1].KeyRangeEnd;
        if (lastShardEnd != ulong.MaxValue)
        {
            yield return $"the last shard ends at {lastShardEnd}, not at the last key";
        }
    }

    private static IEnumerable<string> FindUnequalRanges(GetCollectionStatusResponse status)
    {
        var equalRanges = KeyRange.SplitWhole(status.Shards.Count);
        for (var i = 0; i < equalRanges.Length; i++)
        {
            var shard = status.Shards[i];
            var actual = new KeyRange(shard.KeyRangeStart, shard.KeyRangeEnd);
            var expected = equalRanges[i];
            if (actual != expected)
            {
                yield return $"shard {shard.ShardId} ({i + 1} of {equalRanges.Length}) "
                    + $"has the key range {actual.Start} to {actual.End}, not {expected.Start} to {expected.End}";
            }
        }
    }
}
