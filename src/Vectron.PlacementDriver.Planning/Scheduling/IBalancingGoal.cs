using Vectron.PlacementDriver.StateMachine.Placement;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>
/// What a <see cref="BalancingSearch"/> aims at: <see cref="EvenCollectionGoal"/> or <see cref="EvenTotalsGoal"/>.
/// </summary>
internal interface IBalancingGoal
{
    /// <summary>The target's excess in the shard's collection must be at least this far below the source's.</summary>
    int MinExcessGap { get; }

    /// <summary>Whether the source must still be at least as loaded as the target after the move.</summary>
    bool NeedsLighterTarget { get; }

    /// <summary>How many options of one collection the search compares before it skips to the next.</summary>
    int MaxOptionsPerCollection { get; }

    /// <summary>Whether the goal cannot be reached unless this target gets a replica.</summary>
    bool IsInNeed(CollectionSpread spread, Candidate target);

    /// <summary>Rates a target before its load is compared. The lowest rank is the best.</summary>
    /// <param name="spread">The spread of the shard's collection.</param>
    /// <param name="target">The target.</param>
    /// <param name="isAtMoveLimit">Whether a limit on concurrent moves delays the move to this target.</param>
    int GetExcessRank(CollectionSpread spread, Candidate target, bool isAtMoveLimit);

    /// <summary>Whether another target may suit the goal better than the least loaded one.</summary>
    bool MayPreferAnotherTarget(CollectionSpread spread, Candidate leastLoaded);
}
