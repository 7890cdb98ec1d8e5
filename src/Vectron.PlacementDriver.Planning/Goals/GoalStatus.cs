using System.Collections.Immutable;

namespace Vectron.PlacementDriver.Planning.Goals;

/// <summary>How far a state is from a goal.</summary>
/// <param name="Remaining">How much is left. A count of 0 does not prove that the goal is reached.</param>
/// <param name="Verdict">Whether the goal holds.</param>
/// <param name="Reason">Why the goal does not hold; may be empty.</param>
public sealed record GoalStatus(int Remaining, GoalVerdict Verdict, string Reason = "")
{
    /// <summary>The status of a goal that holds.</summary>
    public static GoalStatus Reached { get; } = new(Remaining: 0, GoalVerdict.Reached);

    /// <summary>How long the verdict must last to be final, because the next heartbeats may change it.</summary>
    public long ConfirmMs { get; init; }

    /// <summary>The moves that the next check of the goal needs to know, so that it notices a cancellation.</summary>
    public ImmutableArray<FollowedMove> FollowedMoves { get; init; } = [];

    /// <summary>The shards that must be scrubbed next, which the caller may do itself.</summary>
    public ImmutableArray<ulong> ShardIdsToScrub { get; init; } = [];
}
