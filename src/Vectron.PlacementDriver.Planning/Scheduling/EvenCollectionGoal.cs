using Vectron.PlacementDriver.StateMachine.Placement;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>Brings the workers closer to their shares of one collection.</summary>
internal sealed class EvenCollectionGoal : IBalancingGoal
{
    public static readonly EvenCollectionGoal Instance = new();

    // Both ranks are better than that of a worker that has its share, which is 0 or more.
    private const int BelowShareAndFreeRank = -2;
    private const int BelowShareAtMoveLimitRank = -1;

    // Excesses of 2 and 0 become 1 and 1. With a smaller gap, replicas would move back and forth.
    public int MinExcessGap => 2;

    public bool NeedsLighterTarget => false;

    // All shards of the search belong to one collection, so there is no next collection to skip to.
    public int MaxOptionsPerCollection => int.MaxValue;

    public bool IsInNeed(CollectionSpread spread, Candidate target) => spread.GetExcess(target.Id) < 0;

    public int GetExcessRank(CollectionSpread spread, Candidate target, bool isAtMoveLimit)
    {
        var excess = spread.GetExcess(target.Id);
        if (excess >= 0)
        {
            return excess;
        }

        // Every worker below its share must get a replica anyway, so it does not matter how far below it is.
        return isAtMoveLimit ? BelowShareAtMoveLimitRank : BelowShareAndFreeRank;
    }

    // The worker with the lowest total load may already have its share of this collection.
    public bool MayPreferAnotherTarget(CollectionSpread spread, Candidate leastLoaded) =>
        !IsInNeed(spread, leastLoaded);
}
