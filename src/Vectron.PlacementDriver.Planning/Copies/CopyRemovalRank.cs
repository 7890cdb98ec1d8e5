using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Planning.Copies;

/// <summary>Ranks the copies of a shard with surplus replicas, so that the worst copy is removed first.</summary>
internal static class CopyRemovalRank
{
    // The values are ordered from best to worst.
    private enum Completeness
    {
        Credible,
        NearlyComplete,
        Other,
    }

    /// <summary>Returns a sort key that is highest for the worst copy.</summary>
    public static IComparable Of(Replica replica)
    {
        // The first line in which two copies differ decides. True is worse than false, and a higher value is worse.
        return (
            SurplusRule.MayLackVectors(replica),
            GetCompleteness(replica),
            replica.IsNewcomer,
            replica.IsOutvoted,
            !replica.IsProven,
            SurplusRule.CountBetterCopies(replica),
            GetLatePosition(replica),
            replica.HasPoorIndex);
    }

    private static Completeness GetCompleteness(Replica replica) => replica switch
    {
        { IsCredible: true } => Completeness.Credible,
        { IsNearlyComplete: true } => Completeness.NearlyComplete,
        _ => Completeness.Other,
    };

    // Replicas are listed in the order in which they joined. Of two late copies, the newer one has missed more writes.
    private static int GetLatePosition(Replica replica)
    {
        var mayBeLate = replica.HasEvidence && ShardContents.MayHaveJoinedLate(replica);
        return mayBeLate ? replica.Shard.IndexOfMember(replica.WorkerId) : 0;
    }
}
