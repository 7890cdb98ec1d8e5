using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>
/// Checks whether the limits on concurrent moves have room for one new move. A move takes one slot of each limit.
/// </summary>
/// <param name="state">The state, which has a setting for each limit.</param>
/// <param name="running">The moves in progress.</param>
/// <param name="stalledToBypass">The stalled moves that the new move may bypass; null if there are none.</param>
/// <param name="isOptional">Whether the new move is only for balance or placement rules.</param>
/// <param name="reservesRepairSlots">Whether optional moves must leave room for repairs and drains.</param>
internal readonly struct MoveSlots(
    IPlacementState state,
    MovesInFlight running,
    MovesInFlight? stalledToBypass,
    bool isOptional,
    bool reservesRepairSlots)
{
    /// <summary>Finds a limit without a free slot; null if there is none. An id of 0 stands for no worker.</summary>
    public CodedMessage? FindReachedLimit(ulong leaderId, ulong sourceId, Worker? target)
    {
        var totalLimit = AdjustLimit(state.Settings.MaxMoves, stalledToBypass?.Total);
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

    private int AdjustLimit(int setting, int? stalledCount)
    {
        if (isOptional && reservesRepairSlots)
        {
            // Optional moves may use only three quarters of the slots.
            return Math.Max(setting * 3 / 4, 1);
        }

        if (stalledCount is not null)
        {
            // If stalled moves hold all of 4 slots, the new move gets a fifth. If it stalls too, the next gets a sixth,
            // and so on up to 8.
            return Math.Clamp(stalledCount.Value + 1, min: setting, max: 2 * setting);
        }

        return setting;
    }

    private CodedMessage? CheckWorkerLimit(ulong workerId)
    {
        var limit = AdjustLimit(state.Settings.MaxMovesPerWorker, stalledToBypass?.CountForWorker(workerId));
        var isReached = running.CountForWorker(workerId) >= limit;
        return isReached ? MessageCode.TooManyMovesOfWorker.With(workerId, limit) : null;
    }

    private CodedMessage? CheckZoneLimit(WorkerLocation location)
    {
        var limit = AdjustLimit(state.Settings.MaxMovesPerZone, stalledToBypass?.CountIntoZone(location));
        var isReached = running.CountIntoZone(location) >= limit;
        return isReached ? MessageCode.TooManyMovesIntoZone.With(location.Zone, limit) : null;
    }

    private CodedMessage? CheckLeaderLimit(ulong leaderId)
    {
        var limit = GetLeaderLimit(leaderId);
        var isReached = running.CountForLeader(leaderId) >= limit;
        return isReached ? MessageCode.TooManyMovesOfLeader.With(leaderId, limit) : null;
    }

    private int GetLeaderLimit(ulong leaderId)
    {
        var setting = state.Settings.MaxMovesPerLeader;
        if (state.FeatureLevel < FeatureLevels.ExtraLeaderSlots)
        {
            return AdjustLimit(setting, stalledToBypass?.CountForLeader(leaderId));
        }

        // A leader gets extra slots, because one worker often leads all shards of a collection, and a move spends most
        // of its time waiting for reports.
        return isOptional
            ? GetLeaderLimitForOptionalMove(setting, leaderId)
            : GetLeaderLimitForRepairOrDrain(setting, leaderId);
    }

    // With a setting of 4, the limit is 4 at first. It is 6 once two optional moves have added their targets, and it
    // never exceeds 8. No slots are reserved here, because repairs and drains get theirs on top.
    private int GetLeaderLimitForOptionalMove(int setting, ulong leaderId)
    {
        var extraSlots = running.CountOptionalForLeader(leaderId).CountPastAddingAndNotStalled;
        return setting + Math.Min(extraSlots, setting);
    }

    // A quarter of the setting is always available on top of the optional moves. With a setting of 4 and six optional
    // moves, the limit is at least 6 + 1.
    private int GetLeaderLimitForRepairOrDrain(int setting, ulong leaderId)
    {
        var adjustedLimit = AdjustLimit(setting, stalledToBypass?.CountForLeader(leaderId));
        var optionalCount = running.CountOptionalForLeader(leaderId).Count;
        var quarterRoundedUp = (setting + 3) / 4;
        return Math.Max(adjustedLimit, optionalCount + quarterRoundedUp);
    }
}
