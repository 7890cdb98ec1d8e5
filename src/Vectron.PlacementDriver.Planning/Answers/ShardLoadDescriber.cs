using Vectron.PlacementDriver.Planning.Sizes;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>Describes the load of a shard, if its workers report any.</summary>
internal static class ShardLoadDescriber
{
    public static IEnumerable<string> Describe(PlacementSnapshot snapshot, Shard shard)
    {
        if (shard.Retiring || DataSize.Of(snapshot, shard) is not { } size)
        {
            yield break;
        }

        var loads = LoadMap.Of(snapshot);
        var bytes = Wording.FormatBytes(size.Bytes);
        var queryRate = Wording.FormatQueryRate(loads.GetMilliQueryRate(shard.Id));
        var comparison = CompareWithMean(loads, shard);
        yield return InvariantText.Of(
            $"It holds {size.Vectors} vectors ({bytes}) and answers {queryRate}; {comparison}.");
    }

    private static string CompareWithMean(LoadMap loads, Shard shard)
    {
        var mean = Wording.FormatQueryRate(loads.MeanMilliQueriesPerSecond);
        if (!loads.IsHot(shard.Id))
        {
            return $"the mean is {mean}";
        }

        var factor = loads.GetMilliQueryRate(shard.Id) / Math.Max(loads.MeanMilliQueriesPerSecond, 1);
        return InvariantText.Of($"it is hot, at {factor} times the mean of {mean}");
    }
}
