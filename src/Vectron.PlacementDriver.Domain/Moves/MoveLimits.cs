namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>Limits of moves that cannot be configured.</summary>
public static class MoveLimits
{
    /// <summary>How often a starting replica gets more time before the move is given up.</summary>
    public const int MaxStartAttempts = 3;

    /// <summary>
    /// How often a reversible membership change gets more time. The limit is high because undoing an addition bars the
    /// target from the group permanently.
    /// </summary>
    public const int MaxChangeAttempts = 6;

    /// <summary>
    /// After a worker fails to start a shard, how long it gets no replica of that shard, in milliseconds.
    /// </summary>
    public const long SparedAfterFailureMs = 600_000;

    /// <summary>After a worker fails to start a shard, how long it gets no balancing moves, in milliseconds.</summary>
    public const long NotBalancedAfterFailureMs = 3_600_000;

    /// <summary>The time limit doubles at most this often.</summary>
    private const int MaxDoublings = 6;

    /// <summary>The time limit of a phase after the given number of attempts, in milliseconds.</summary>
    public static long PatienceMs(IPlacementState state, int attempts) =>
        state.Settings.MovePatienceMs << Math.Min(attempts, MaxDoublings);
}
