using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>
/// Checks whether the limits on concurrent moves have room for one new move. A move takes one slot of each limit.
/// </summary>
/// <param name="state">The state, which has a setting for each limit.</param>
/// <param name="running">The moves in progress.</param>
/// <param name="bypassed">Those of them that are stalled, if the new move may bypass them; otherwise null.</param>
/// <param name="isOptional">Whether the new move is only for balance or placement rules.</param>
/// <param name="reservesRepairSlots">Whether optional moves must leave room for repairs and drains.</param>
internal readonly struct MoveSlots(
    IPlacementState state, MovesInFlight running, MovesInFlight? bypassed, bool isOptional, bool reservesRepairSlots)
{
    /// <summary>Finds a limit without a free slot; null if there is none. An id of 0 stands for no worker.</summary>
    public CodedMessage? FindReachedLimit(ulong leaderId, ulong sourceId, Worker? target)
    {
        var totalLimit = GetUsualLimit(state.Settings.MaxMoves, bypassed?.Total);
        if (running.Total >= totalLimit)
        {
            return MessageCode.TooManyMoves.With(totalLimit);
        }

        if (leaderId != 0 && CheckLeaderLimit(leaderId) is { } leaderLimit)
        {
            return leaderLimit;
        }

        if (sourceId != 0 && CheckWorkerLimit(sourceId) is { } sourceLimit)
        {
            return sourceLimit;
        }

        if (target is null)
        {
            return null;
        }

        return CheckWorkerLimit(target.Id) ?? CheckZoneLimit(target.Location);
    }

    private int GetUsualLimit(int setting, int? bypassedCount)
    {
        if (isOptional && reservesRepairSlots)
        {
            // Optional moves may use only three quarters of the slots.
            return Math.Max(setting * 3 / 4, 1);
        }

        if (bypassedCount is { } stalledCount)
        {
            // If stalled moves hold all of 4 slots, the new move gets a fifth. If it stalls too, the next gets a sixth,
            // and so on up to 8.
            return Math.Clamp(stalledCount + 1, min: setting, max: 2 * setting);
        }

        return setting;
    }

    private CodedMessage? CheckWorkerLimit(ulong workerId)
    {
        var limit = GetUsualLimit(state.Settings.MaxMovesPerWorker, bypassed?.CountForWorker(workerId));
        var isReached = running.CountForWorker(workerId) >= limit;
        return isReached ? MessageCode.TooManyMovesOfWorker.With(workerId, limit) : null;
    }

    private CodedMessage? CheckZoneLimit(WorkerLocation location)
    {
        var limit = GetUsualLimit(state.Settings.MaxMovesPerZone, bypassed?.CountIntoZone(location));
        var isReached = running.CountIntoZone(location) >= limit;
        return isReached ? MessageCode.TooManyMovesIntoZone.With(location.Zone, limit) : null;
    }

    private CodedMessage? CheckLeaderLimit(ulong leaderId)
    {
        var limit = GetLeaderLimit(leaderId);
        var isReached = running.CountForLeader(leaderId) >= limit;
        return isReached ? MessageCode.TooManyMovesOfLeader.With(leaderId, limit) : null;
    }

    // The limit per leader has extra slots, because one worker often leads all shards of a collection, and a move
    // spends most of its time waiting for reports.
    private int GetLeaderLimit(ulong leaderId)
    {
        var setting = state.Settings.MaxMovesPerLeader;
        var usualLimit = GetUsualLimit(setting, bypassed?.CountForLeader(leaderId));
        if (state.FeatureLevel < FeatureLevels.ExtraLeaderSlots)
        {
            return usualLimit;
        }

        var optionalMoves = running.CountOptionalForLeader(leaderId);
        if (isOptional)
        {
            // The usual cut to three quarters is not needed, because repairs and drains get their own slots below.
            // Each optional move that has added its target and is not stalled makes room for another. With a setting
            // of 4 and two such moves, the limit is 6. It never exceeds 8.
            var extraSlots = Math.Min(optionalMoves.PastAdding, setting);
            return setting + extraSlots;
        }

        // Repairs and drains get their quarter on top of the optional moves. With a setting of 4 and six optional
        // moves, the limit is at least 6 + 1.
        var quarterRoundedUp = (setting + 3) / 4;
        return Math.Max(usualLimit, optionalMoves.All + quarterRoundedUp);
    }
}
