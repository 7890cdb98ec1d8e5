using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Copies;

/// <summary>Ranks the copies of a shard with surplus replicas, so that the worst copy is removed first.</summary>
internal static class CopyRemovalRank
{
    /// <summary>
    /// Returns a sort key that is highest for the worst copy. The elements are compared in order, and true is higher
    /// than false.
    /// </summary>
    public static (
        bool IsNotComplete,
        bool IsNotNearlyComplete,
        bool IsNewcomer,
        bool IsMarked,
        bool IsUnproven,
        int BetterCopyCount,
        bool HasPoorIndex) Of(Replica replica)
    {
        var ranksByMarks = replica.State.FeatureLevel >= FeatureLevels.CopyReasons;
        return (
            IsNotComplete: !replica.IsComplete,
            // A nearly complete copy is marked, but had at least 90 % of its last sample right.
            IsNotNearlyComplete: !replica.IsNearlyComplete,
            replica.IsNewcomer,
            IsMarked: ranksByMarks && replica.IsMarked,
            IsUnproven: !replica.IsProven,
            // A better copy is one in which a scrub found something that this copy lacks.
            BetterCopyCount: SurplusRule.CountBetterCopies(replica),
            replica.HasPoorIndex);
    }
}
