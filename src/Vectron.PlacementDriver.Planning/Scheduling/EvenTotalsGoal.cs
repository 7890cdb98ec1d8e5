using Vectron.PlacementDriver.StateMachine.Placement;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>Evens out the workers' total replica counts, without making any collection less even.</summary>
internal sealed class EvenTotalsGoal : IBalancingGoal
{
    public static readonly EvenTotalsGoal Instance = new();

    // Excesses of 1 and 0 become 0 and 1, which leaves the collection as even as before.
    public int MinExcessGap => 1;

    public bool NeedsLighterTarget => true;

    // The shards of a collection have consecutive ids and similar targets, so a few of them are enough.
    public int MaxOptionsPerCollection => 8;

    public bool IsInNeed(CollectionSpread spread, Candidate target) =>
        target.RelativeLoad == target.Rack.Zone.LeastLoaded.RelativeLoad;

    // All targets tie here, so their loads decide.
    public int GetExcessRank(CollectionSpread spread, Candidate target, bool isAtMoveLimit) => 0;

    public bool MayPreferAnotherTarget(CollectionSpread spread, Candidate leastLoaded) => false;
}
