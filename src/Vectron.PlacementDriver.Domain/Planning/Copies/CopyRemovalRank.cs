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
    /// <remarks>
    /// The copies that may lack vectors go first. Next, IsNotComplete and IsNotNearlyComplete form three groups, which
    /// are removed in this order:
    /// <list type="number">
    /// <item>(true, true): copies that are neither complete nor nearly complete.</item>
    /// <item>(true, false): nearly complete copies. They are marked, but had 90 % or more of a sample right.</item>
    /// <item>(false, true): complete copies. They are not marked, so they never count as nearly complete.</item>
    /// </list>
    /// The other elements break ties within a group. For example, a newcomer goes before the rest of its group.
    /// </remarks>
    public static (
        bool MayLackVectors,
        bool IsNotComplete,
        bool IsNotNearlyComplete,
        bool IsNewcomer,
        bool IsMarked,
        bool IsUnproven,
        int BetterCopyCount,
        int LatePosition,
        bool HasPoorIndex) Of(Replica replica)
    {
        var ranksByMarks = replica.State.FeatureLevel >= FeatureLevels.CopyReasons;
        return (
            MayLackVectors: SurplusRule.MayLackVectors(replica),
            IsNotComplete: !replica.IsComplete,
            IsNotNearlyComplete: !replica.IsNearlyComplete,
            replica.IsNewcomer,
            IsMarked: ranksByMarks && replica.IsMarked,
            IsUnproven: !replica.IsProven,
            // A better copy is one in which a scrub found something that this copy lacks.
            BetterCopyCount: SurplusRule.CountBetterCopies(replica),
            LatePosition: GetLatePosition(replica),
            replica.HasPoorIndex);
    }

    // Replicas are listed in the order in which they joined. Of two late copies, the newer one has missed more writes.
    private static int GetLatePosition(Replica replica)
    {
        var ranksByPosition = replica.State.FeatureLevel >= FeatureLevels.LackingCopiesFirst;
        var mayBeLate = replica.HasEvidence && ShardContents.MayHaveJoinedLate(replica);
        return ranksByPosition && mayBeLate ? replica.Shard.IndexOfMember(replica.WorkerId) : 0;
    }
}
