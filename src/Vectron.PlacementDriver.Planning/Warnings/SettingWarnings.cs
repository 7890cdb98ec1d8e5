using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;

namespace Vectron.PlacementDriver.Planning.Warnings;

/// <summary>
/// Says what a new value of a cluster setting endangers. <see cref="SettingEffects"/> adds what it blocks or starts at
/// once in this cluster.
/// </summary>
public static class SettingWarnings
{
    private const long SecondMs = 1_000;
    private const long MinuteMs = 60 * SecondMs;
    private const long HourMs = 60 * MinuteMs;

    // Vectron's worker sends a heartbeat this often.
    private const long HeartbeatMs = 5 * SecondMs;

    // A limit is named once it is this many times above or below its default.
    private const int FarFromDefault = 4;

    private static readonly ClusterSettings Default = ClusterSettings.Default;

    /// <summary>Returns the warnings about changes, each a sentence that begins with the setting's name.</summary>
    /// <param name="changes">The changes.</param>
    /// <param name="state">The state before the changes.</param>
    public static ImmutableArray<string> Of(IReadOnlyCollection<SettingChange> changes, PlacementSnapshot state)
    {
        var settings = changes.Aggregate(
            state.Settings, (current, change) => SettingCatalog.Find(change.Name)!.WithValue(current, change.To));
        var changedState = state with { Settings = settings };
        return
        [
            .. from change in changes
               from warning in new[] { FindDanger(change.Name, settings), SettingEffects.Find(change, changedState) }
               where warning is not null
               select $"{change.Name}: {warning}.",
        ];
    }

    private static string? FindDanger(string name, ClusterSettings settings) =>
        FindDangerToData(name, settings) ?? FindDangerInTimeout(name, settings) ?? FindDangerInMoves(name, settings);

    private static string? FindDangerToData(string name, ClusterSettings settings) => name switch
    {
        "replication_factor" when settings.ReplicationFactor == 1 =>
            "each shard of a new collection has only one copy. It is unavailable while its worker is, "
            + "and its vectors are lost for good with that worker's disk",
        "idempotency_kept_ms" when settings.IdempotencyKeptMs < MinuteMs =>
            "a call that a client repeats after this time may be carried out twice",
        "idempotency_kept_keys" when settings.IdempotencyKeptKeys < 1_000 =>
            "a few other calls push a call's key out, so a call that a client repeats may be carried out twice",
        "catch_up_wait_ms" when settings.CatchUpWaitMs < Default.CatchUpWaitMs => DescribeEarlyCatchUp(),
        "catch_up_idle_ms" when settings.CatchUpIdleMs < Default.CatchUpIdleMs => DescribeEarlyCatchUp(),
        "disk_high_water_milli_percent" when settings.DiskHighWaterMilliPercent >= 95_000 =>
            "workers get new replicas until their disks are almost full, which leaves little room for writes",
        "newcomer_wait_ms" when settings.NewcomerWaitMs == 0 && settings.ReserveSpareWorker != 1 =>
            "balancing uses a new worker at once, even if a shard then has no spare worker left for a repair",
        "route_grace_ms" when settings.RouteGraceMs < RouteGrace.DefaultMs =>
            "searches fail or miss vectors if a gateway's cached route still leads to a replica that a move has "
            + "removed. Vectron's gateways keep routes for 30 s by default",
        _ => null,
    };

    private static string? FindDangerInTimeout(string name, ClusterSettings settings) => name switch
    {
        "unhealthy_after_ms" when settings.UnhealthyAfterMs <= 2 * HeartbeatMs =>
            "Vectron's workers send a heartbeat every 5 s by default, so running workers may count as silent",
        "suspect_after_ms" when settings.GetSuspectAfterMs() <= HeartbeatMs =>
            "workers that send a heartbeat every 5 s, as Vectron's do by default, flap in and out of the routes",
        "unhealthy_after_ms" or "suspect_after_ms" when GetTimeInRoutes(settings) > MinuteMs =>
            $"calls may go to a frozen worker, and fail, for {Wording.FormatDuration(GetTimeInRoutes(settings))}",
        "down_after_ms" when settings.EffectiveDownAfterMs < 2 * MinuteMs =>
            "a worker that only restarts may have its replicas replaced, and needs 'rejoin' to get them back",
        "down_after_ms" when settings.EffectiveDownAfterMs > HourMs =>
            $"the shards of a dead worker lack a replica for {Wording.FormatDuration(settings.EffectiveDownAfterMs)} "
            + "before a repair starts",
        "move_patience_ms" when settings.MovePatienceMs <= 2 * HeartbeatMs =>
            "a step of a move may time out before a heartbeat can report it, so sound moves may be given up",
        "reshape_patience_ms" when settings.ReshapePatienceMs * FarFromDefault < Default.ReshapePatienceMs =>
            "a split or merge that copies for longer is abandoned, so large shards may never be split",
        _ => null,
    };

    private static string? FindDangerInMoves(string name, ClusterSettings settings) => name switch
    {
        "max_moves" when IsFarBelow(settings.MaxMoves, Default.MaxMoves) => DescribeSlowRepairs(),
        "max_moves_per_worker" when IsFarBelow(settings.MaxMovesPerWorker, Default.MaxMovesPerWorker) =>
            DescribeSlowRepairs(),
        "max_moves_per_zone" when IsFarBelow(settings.MaxMovesPerZone, Default.MaxMovesPerZone) =>
            DescribeSlowRepairs(),
        "max_moves_per_worker" when IsFarBelow(Default.MaxMovesPerWorker, settings.MaxMovesPerWorker) =>
            DescribeManyCopies(),
        "max_reshapes" when IsFarBelow(Default.MaxReshapes, settings.MaxReshapes) => DescribeManyCopies(),
        "max_moves_per_leader" when settings.MaxMovesPerLeader > NewVoterLimit.Default =>
            "if two workers have just failed, each new voter can stop its shard and block its leader for 5 s, "
            + "so that worker may count as silent, and clients' calls may fail",
        "load_tolerance_percent" when settings.LoadTolerancePercent < 10 =>
            "small changes of the load make replicas move, and each move copies a whole shard",
        "route_grace_ms" when settings.RouteGraceMs > MinuteMs =>
            $"each move from a live worker takes {Wording.FormatDuration(settings.RouteGraceMs.Value)} longer",
        _ => null,
    };

    private static long GetTimeInRoutes(ClusterSettings settings) =>
        Math.Min(settings.GetSuspectAfterMs(), settings.UnhealthyAfterMs);

    private static bool IsFarBelow(int value, int other) => value * FarFromDefault <= other;

    private static string DescribeEarlyCatchUp() =>
        "a new replica that reports no progress may count as caught up too early, and get searches before it has "
        + "all vectors";

    private static string DescribeSlowRepairs() =>
        "repairs and drains take longer, so shards may lack a replica for longer";

    private static string DescribeManyCopies() =>
        "so many copies at once may overload the workers, and clients' calls may fail";
}
