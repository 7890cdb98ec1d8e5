using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Legacy;

/// <summary>
/// The limits below <see cref="Level13.CopyLimits"/>, where a move holds a slot of each limit in all its phases.
/// </summary>
/// <remarks>
/// A move holds no slots during its <see cref="RouteGrace"/>. Afterwards it claims them again, so that its removal goes
/// ahead of new moves.
/// </remarks>
internal sealed class Level12Slots(IPlacementState state, bool reservesRepairSlots) : IMoveSlots
{
    private readonly MoveCounts withSlots = new(state);
    private readonly SortedSet<ulong> slowTargetIds = [];

    // Null if no move is stalled.
    private MoveCounts? stalled;

    public int UsedCount => withSlots.Total;

    /// <summary>
    /// Finds a limit that keeps a move from taking its slots again after its grace period; null if there is none.
    /// </summary>
    /// <remarks>Stalled moves do not count, because they could keep the source out of the routes for days.</remarks>
    public static CodedMessage? FindLimitAfterGrace(IPlacementState state, Shard shard, ShardMove move)
    {
        if (!RouteGrace.HasReleasedSlots(state, move))
        {
            return null;
        }

        var running = new MoveCounts(state);
        foreach (var id in state.MovingShards)
        {
            if (state.FindShard(id) is { Move: { } other } otherShard
                && !RouteGrace.HasReleasedSlots(state, other)
                && !StalledMoves.IsStalled(state, other))
            {
                Add(running, otherShard, other);
            }
        }

        var isOptional = MoveCounts.IsOptional(move.Kind);
        var check = new Level12SlotCheck(state, running, stalledToBypass: null, isOptional, reservesRepairSlots: false);
        return check.FindReachedLimit(shard.LeaderId, move.SourceId, state.FindWorker(move.TargetId));
    }

    /// <summary>Explains that a leader has too many unconfirmed changes of members; null if it has not.</summary>
    public static CodedMessage? FindLimitOnChanges(IPlacementState state, Worker leader)
    {
        var count = leader.MovingShards.Select(state.FindShard).Count(shard =>
            shard is { Move.Phase: MovePhase.Adding or MovePhase.Removing } && shard.LeaderId == leader.Id);
        return count < state.Settings.MaxMovesPerLeader ? null : MessageCode.LeaderBusy.With(leader.Id, count);
    }

    public void AddPlanned(Shard shard, MoveKind kind, ulong sourceId, ulong targetId) =>
        withSlots.Add(shard, kind, sourceId, targetId, isLeaving: false, isArriving: false);

    public void AddRunning(Shard shard, ShardMove move)
    {
        if (RouteGrace.HasReleasedSlots(state, move) && RouteGrace.GetTimeLeftMs(state, move) > 0)
        {
            return;
        }

        Add(withSlots, shard, move);
        if (state.FeatureLevel >= Level4.RepairsFirst && StalledMoves.IsStalled(state, move))
        {
            Add(stalled ??= new MoveCounts(state), shard, move);
            if (StalledMoves.WaitsForTarget(state, shard))
            {
                slowTargetIds.Add(move.TargetId);
            }
        }
    }

    public bool IsSlowTarget(ulong workerId) => slowTargetIds.Contains(workerId);

    public CodedMessage? FindReachedLimit(MoveKind? kind, ulong leaderId = 0, ulong sourceId = 0, Worker? target = null)
    {
        // A repair may exceed a limit that stalled moves have used up, unless its target holds one of them up.
        var mayBypass = MoveCounts.IsRepair(kind) && (target is null || !IsSlowTarget(target.Id));
        var check = new Level12SlotCheck(
            state, withSlots, mayBypass ? stalled : null, MoveCounts.IsOptional(kind), reservesRepairSlots);
        return check.FindReachedLimit(leaderId, sourceId, target);
    }

    public CodedMessage? FindLimitOnRemoval(MoveKind kind, ulong leaderId, ulong sourceId) =>
        FindReachedLimit(kind, leaderId, sourceId);

    public int CountRoomOfWorker(ulong workerId) =>
        state.Settings.MaxMovesPerWorker - withSlots.GetWorkerCounts(workerId).Moves;

    public int CountRoomOfLeader(ulong workerId) =>
        state.Settings.MaxMovesPerLeader - withSlots.GetLeaderCounts(workerId).Moves;

    public int CountRoomInZone(WorkerLocation location) =>
        state.Settings.MaxMovesPerZone - withSlots.CountIntoZone(location);

    public bool IsHeldByLeaderLimit(ulong workerId) => CountRoomOfLeader(workerId) <= 0;

    private static void Add(MoveCounts counts, Shard shard, ShardMove move) =>
        counts.Add(shard, move.Kind, move.SourceId, move.TargetId, isLeaving: false, isArriving: false);
}
