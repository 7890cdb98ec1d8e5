using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Legacy;

/// <summary>
/// Checks whether the <see cref="Level12Slots"/> have room for one new move. A move takes one slot of each limit.
/// </summary>
/// <param name="state">The state, which has a setting for each limit.</param>
/// <param name="running">The moves in progress.</param>
/// <param name="stalledToBypass">The stalled moves that the new move may bypass; null if there are none.</param>
/// <param name="isOptional">Whether the new move is optional, see <see cref="MovesInFlight"/>.</param>
/// <param name="reservesRepairSlots">
/// Whether optional moves may use only three quarters of a limit. A leader's limit with extra slots is exempt.
/// </param>
internal readonly struct Level12SlotCheck(
    IPlacementState state,
    MoveCounts running,
    MoveCounts? stalledToBypass,
    bool isOptional,
    bool reservesRepairSlots)
{
    /// <summary>Finds a limit without a free slot; null if there is none. An id of 0 stands for no worker.</summary>
    public CodedMessage? FindReachedLimit(ulong leaderId, ulong sourceId, Worker? target)
    {
        var totalLimit = GetLimit(state.Settings.MaxMoves, stalledToBypass?.Total ?? 0);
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

    private int GetLimit(int setting, int stalledCount) =>
        isOptional ? LeaveRoomForRepairs(setting) : MoveLimits.ExtendPastStalledMoves(setting, stalledCount);

    private int LeaveRoomForRepairs(int setting) =>
        reservesRepairSlots ? MoveLimits.LeaveRoomForRepairs(setting) : setting;

    private CodedMessage? CheckWorkerLimit(ulong workerId)
    {
        var limit = GetLimit(state.Settings.MaxMovesPerWorker, stalledToBypass?.GetWorkerCounts(workerId).Moves ?? 0);
        var isReached = running.GetWorkerCounts(workerId).Moves >= limit;
        return isReached ? MessageCode.TooManyMovesOfWorker.With(workerId, limit) : null;
    }

    private CodedMessage? CheckZoneLimit(WorkerLocation location)
    {
        var limit = GetLimit(state.Settings.MaxMovesPerZone, stalledToBypass?.CountIntoZone(location) ?? 0);
        var isReached = running.CountIntoZone(location) >= limit;
        return isReached ? MessageCode.TooManyMovesIntoZone.With(location.Zone, limit) : null;
    }

    private CodedMessage? CheckLeaderLimit(ulong leaderId)
    {
        var setting = state.Settings.MaxMovesPerLeader;
        var leader = running.GetLeaderCounts(leaderId);
        var stalledCount = stalledToBypass?.GetLeaderCounts(leaderId).Moves ?? 0;
        var limit = state.FeatureLevel >= Level5.ExtraLeaderSlots
            ? GetLimitWithExtraSlots(setting, leader, stalledCount)
            : GetLimit(setting, stalledCount);
        return leader.Moves >= limit ? MessageCode.TooManyMovesOfLeader.With(leaderId, limit) : null;
    }

    // A leader gets extra slots, because one worker often leads all shards of a collection, and a move spends most of
    // its time waiting for reports. The examples assume a setting of 4.
    private int GetLimitWithExtraSlots(int setting, MoveCounts.LeaderCounts leader, int stalledCount)
    {
        if (isOptional)
        {
            // No slots are reserved here, because repairs and drains get their own below.
            // The limit is 6 once two optional moves have added their targets and are not stalled. It never exceeds 8.
            return setting + Math.Min(leader.OptionalMovesWellUnderWay, setting);
        }

        // Repairs and drains get their room on top of the optional moves. With six of those, the limit is at least 7.
        var quarterRoundedUp = (setting + 3) / 4;
        var extended = MoveLimits.ExtendPastStalledMoves(setting, stalledCount);
        return Math.Max(extended, leader.OptionalMoves + quarterRoundedUp);
    }
}
