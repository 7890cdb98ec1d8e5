namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>Move limits that are not configurable.</summary>
internal static class MoveLimits
{
    /// <summary>How many times the deadline for starting a replica is extended before the move is aborted.</summary>
    public const int MaxStartAttempts = 3;

    /// <summary>
    /// How many times the deadline for a reversible membership change is extended. The limit is high because giving up
    /// is costly: if the target worker joins the shard's Raft group and is then removed, its copy is lost.
    /// </summary>
    public const int MaxMembershipChangeAttempts = 6;

    /// <summary>
    /// How long a worker is barred from receiving a replica of a shard that it failed to start, in milliseconds.
    /// </summary>
    public const long FailureCooldownMs = 600_000;

    /// <summary>
    /// How long balancing avoids moving replicas to a worker that failed to start a shard, in milliseconds.
    /// </summary>
    public const long BalancingCooldownMs = 3_600_000;

    /// <summary>The timeout of a move phase doubles with each attempt, but at most this many times.</summary>
    private const int MaxTimeoutDoublings = 6;

    /// <summary>The timeout of a move phase after the given number of attempts, in milliseconds.</summary>
    public static long GetPhaseTimeoutMs(IPlacementState state, int attempts) =>
        state.Settings.MovePatienceMs << Math.Min(attempts, MaxTimeoutDoublings);

    /// <summary>The part of a limit that optional moves may use.</summary>
    public static int LeaveRoomForRepairs(int setting) => Math.Max(setting * 3 / 4, 1);

    /// <summary>
    /// The limit for a repair. If stalled moves hold all of 4 slots, it gets a fifth. If it stalls too, the next gets a
    /// sixth, and so on up to 8.
    /// </summary>
    public static int ExtendPastStalledMoves(int setting, int stalledCount) =>
        Math.Clamp(stalledCount + 1, min: setting, max: 2 * setting);
}
