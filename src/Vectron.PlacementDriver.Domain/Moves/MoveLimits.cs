namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>Move limits that are not configurable.</summary>
public static class MoveLimits
{
    /// <summary>How many times the deadline for starting a replica is extended before the move is aborted.</summary>
    public const int MaxStartAttempts = 3;

    /// <summary>
    /// How many times the deadline for a reversible membership change is extended. The limit is high because undoing an
    /// addition bars the target from the group permanently.
    /// </summary>
    public const int MaxChangeAttempts = 6;

    /// <summary>
    /// Cooldown in milliseconds: a worker that failed to start a shard gets no replica of that shard for this long.
    /// </summary>
    public const long FailureCooldownMs = 600_000;

    /// <summary>
    /// Cooldown in milliseconds: a worker that failed to start a shard is not a target of balancing for this long.
    /// </summary>
    public const long BalancingCooldownMs = 3_600_000;

    /// <summary>The time limit doubles at most this many times.</summary>
    private const int MaxDoublings = 6;

    /// <summary>The time limit of a phase after the given number of attempts, in milliseconds.</summary>
    public static long TimeoutMs(IPlacementState state, int attempts) =>
        state.Settings.MovePatienceMs << Math.Min(attempts, MaxDoublings);
}
