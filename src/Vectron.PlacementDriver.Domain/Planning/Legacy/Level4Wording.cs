using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Validation;

namespace Vectron.PlacementDriver.Domain.Legacy;

/// <summary>What operators read about copies below feature level 5, where the state has no reasons.</summary>
internal static class Level4Wording
{
    /// <summary>What these levels call a copy in doubt.</summary>
    public const string Doubt = "unproven copy";

    /// <summary>A sentence about a copy that has its disk and is not marked; empty if it is complete.</summary>
    public static string DescribeUnmarkedCopy(in Replica replica) =>
        replica.HasEvidence ? " Its copy is unverified and might lack vectors." : "";

    /// <summary>The finding about copies in doubt, which no scrub clears at these levels.</summary>
    public static Violation SummarizeDoubts(IReadOnlyList<ulong> shardIds, string workers, string collection) => new(
        Severity.Warning,
        $"{Wording.FormatShards(shardIds, "has a copy that is", "have copies that are")} "
            + $"not proven to hold all vectors, on {workers}",
        $"check collection {collection} with 'vectron-pd scrub', "
            + "then run 'vectron-pd worker confirm ID' for each of these workers");

    /// <summary>
    /// Returns a sentence to append to the advice to scrub if the feature level is too low to record scrubs; otherwise
    /// an empty string.
    /// </summary>
    public static string DescribeScrubLimit(PlacementSnapshot snapshot)
    {
        if (snapshot.FeatureLevel >= FeatureLevels.ScrubRecords)
        {
            return "";
        }

        return InvariantText.Of(
            $". Below feature level {FeatureLevels.ScrubRecords} scrubs are not recorded, so this warning stays");
    }
}
