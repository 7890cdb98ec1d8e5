using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>
/// Takes a move's source out of the routes some time before the source leaves its group, so that the gateways' cached
/// routes can expire. A search across all shards carries no epoch, so a worker cannot reject it as outdated. If a
/// gateway sent such a search to a removed replica, the results would silently lack that shard.
/// </summary>
internal static class RouteGrace
{
    /// <summary>The default of <c>route_grace_ms</c>. It outlasts the 30 s for which gateways keep routes.</summary>
    public const long DefaultMs = 32_000;

    /// <summary>The default below <see cref="Level12.LongRouteGrace"/>.</summary>
    public const long FormerDefaultMs = 2_000;

    /// <summary>
    /// Takes the source out of the routes once its removal is safe, which starts the grace period. Puts the source back
    /// if the removal becomes unsafe again.
    /// </summary>
    /// <returns>The shard as it is in the draft afterwards.</returns>
    public static Shard UpdateAndPut(PlacementDraft draft, Shard shard)
    {
        var move = shard.Move!;
        var shouldBeUnrouted = IsNeeded(draft, shard, move) && RemovalRisk.Find(draft, shard, move) is null;
        var isUnrouted = move.UnroutedSinceUnixMs is not null;
        if (isUnrouted == shouldBeUnrouted)
        {
            return shard;
        }

        long? sinceUnixMs = shouldBeUnrouted ? draft.ClockUnixMs : null;
        var updated = shard with { Move = move with { UnroutedSinceUnixMs = sinceUnixMs } };
        draft.Put(updated);
        return updated;
    }

    /// <summary>Restarts a grace period. A freeze stops the updates, so routes may have named the source.</summary>
    public static Shard AfterFreeze(IPlacementState state, Shard shard) =>
        state.FeatureLevel >= Level14.FullRouteGrace && shard.Move is { UnroutedSinceUnixMs: not null } move
            ? shard with { Move = move with { UnroutedSinceUnixMs = state.ClockUnixMs } }
            : shard;

    /// <summary>Explains that cached routes may still name the source; null if they have expired.</summary>
    public static CodedMessage? FindObstacle(IPlacementState state, Shard shard, ShardMove move)
    {
        if (!IsNeeded(state, shard, move))
        {
            return null;
        }

        return GetTimeLeftMs(state, move) > 0 ? MessageCode.SourceInCachedRoutes.With(move.SourceId) : null;
    }

    /// <summary>How much of a move's grace period is left. That is all of it while routes name the source.</summary>
    public static long GetTimeLeftMs(IPlacementState state, ShardMove move)
    {
        var unroutedMs = move.UnroutedSinceUnixMs is { } sinceUnixMs ? state.ClockUnixMs - sinceUnixMs : 0;
        return Math.Max(GetDurationMs(state) - unroutedMs, 0);
    }

    /// <summary>Whether a move has given up its slots for the grace period, and has not taken them again.</summary>
    public static bool HasReleasedSlots(IPlacementState state, ShardMove move) =>
        move.UnroutedSinceUnixMs is not null && state.FeatureLevel >= Level12.LongRouteGrace;

    // A source that has only just gone silent or restarted may still be in cached routes, and may answer again.
    private static bool IsNeeded(IPlacementState state, Shard shard, ShardMove move)
    {
        var isEnabled = state.FeatureLevel >= Level5.Participation && GetDurationMs(state) > 0;
        var source = state.GetReplica(shard, move.SourceId);
        return isEnabled && (state.FeatureLevel >= Level14.FullRouteGrace ? !source.IsDead : source.IsLive);
    }

    /// <summary>How long a source stays out of the routes before it leaves.</summary>
    public static long GetDurationMs(IPlacementState state) =>
        state.Settings.RouteGraceMs
        ?? (state.FeatureLevel >= Level12.LongRouteGrace ? DefaultMs : FormerDefaultMs);
}
