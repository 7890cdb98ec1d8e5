using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Validation;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>Describes the load of a shard, if its workers report any.</summary>
internal static class ShardLoadDescriber
{
    public static IEnumerable<string> Describe(PlacementSnapshot snapshot, Shard shard)
    {
        var loads = LoadMap.Of(snapshot);
        if (!loads.HasAnyReports || shard.Retiring)
        {
            yield break;
        }

        var meanQueryRate = loads.MeanMilliQueriesPerSecond;
        var queryRate = loads.GetMilliQueryRate(shard.Id);
        yield return InvariantText.Of(
            $"It holds {loads.GetVectorCount(shard.Id)} vectors ({Wording.FormatBytes(loads.GetBytes(shard.Id))}) and answers {Wording.FormatQueryRate(queryRate)}")
            + (loads.IsHot(shard.Id)
                ? InvariantText.Of($"; it is hot, at {queryRate / Math.Max(meanQueryRate, 1)} times the mean of {Wording.FormatQueryRate(meanQueryRate)}.")
                : InvariantText.Of($"; the mean is {Wording.FormatQueryRate(meanQueryRate)}."));
    }
}
