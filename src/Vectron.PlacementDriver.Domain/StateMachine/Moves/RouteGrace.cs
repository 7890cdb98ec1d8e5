using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>
/// Takes a move's source out of the routes some time before it leaves its group. A fan-out search carries no epoch, so a
/// gateway whose cached route names a removed replica would miss the shard without an error.
/// </summary>
internal static class RouteGrace
{
    /// <summary>The default of <c>route_grace_ms</c>: twice the cache time that the manual recommends for gateways.</summary>
    public const long DefaultMs = 2_000;

    /// <summary>Starts the grace period once the removal is safe, and returns the source to the routes if it no longer is.</summary>
    /// <returns>The shard as it is in the draft afterwards.</returns>
    public static Shard Update(PlacementDraft draft, Shard shard)
    {
        var move = shard.Move!;
        var isUnrouted = IsNeeded(draft, shard, move) && MoveObstacle.FindRemovalRisk(draft, shard, move) is null;
        long? sinceUnixMs = isUnrouted ? move.UnroutedSinceUnixMs ?? draft.ClockUnixMs : null;
        if (sinceUnixMs != move.UnroutedSinceUnixMs)
        {
            shard = shard with { Move = move with { UnroutedSinceUnixMs = sinceUnixMs } };
            draft.Put(shard);
        }

        return shard;
    }

    /// <summary>Explains that cached routes may still name the source; null if they have expired.</summary>
    public static CodedMessage? FindObstacle(IPlacementState state, Shard shard, ShardMove move)
    {
        if (!IsNeeded(state, shard, move))
        {
            return null;
        }

        var unroutedMs = move.UnroutedSinceUnixMs is { } sinceUnixMs ? state.ClockUnixMs - sinceUnixMs : 0;
        return unroutedMs < GetDurationMs(state) ? MessageCode.SourceInCachedRoutes.With(move.SourceId) : null;
    }

    // A source that is not live is in the routes only if no other replica can be.
    private static bool IsNeeded(IPlacementState state, Shard shard, ShardMove move) =>
        state.FeatureLevel >= FeatureLevels.Participation && GetDurationMs(state) > 0 && state.IsLive(shard, move.SourceId);

    /// <summary>How long a source stays out of the routes before it leaves.</summary>
    public static long GetDurationMs(IPlacementState state) => state.Settings.RouteGraceMs ?? DefaultMs;
}
