using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>
/// The moves in progress: what they mean for each worker, and whether they leave room for another. Not thread-safe.
/// </summary>
/// <remarks>
/// A move is <em>optional</em> if it is only for balance, placement rules or a damaged copy. A move holds no slots
/// during its <see cref="RouteGrace"/>. Afterwards it claims them again, so that its removal goes ahead of new moves.
/// </remarks>
internal sealed class MovesInFlight
{
    private readonly IPlacementState state;
    private readonly bool reservesRepairSlots;
    private readonly MoveCounts all;
    private readonly MoveCounts withSlots;
    private readonly SortedSet<ulong> slowTargetIds = [];

    // Null if no move is stalled.
    private MoveCounts? stalled;

    private MovesInFlight(IPlacementState state, bool reservesRepairSlots)
    {
        this.state = state;
        this.reservesRepairSlots = reservesRepairSlots;
        all = new MoveCounts(state);
        withSlots = new MoveCounts(state);
    }

    /// <summary>The number of moves in progress.</summary>
    public int Total => all.Total;

    /// <summary>The number of moves that hold or claim slots.</summary>
    internal int UsedSlots => withSlots.Total;

    /// <summary>The shards that lack a voter because of a repair, or are about to.</summary>
    internal List<Shard> WeakenedShards => field ??= RemovalFirst.FindWeakenedShards(state);

    /// <summary>Counts the moves in progress in a state.</summary>
    /// <param name="state">The state.</param>
    /// <param name="reservesRepairSlots">Whether optional moves must leave room for repairs and drains.</param>
    public static MovesInFlight Of(IPlacementState state, bool reservesRepairSlots = false)
    {
        var moves = new MovesInFlight(state, reservesRepairSlots);
        foreach (var id in state.MovingShards)
        {
            if (state.FindShard(id) is { Move: { } move } shard)
            {
                moves.AddFromState(shard, move);
            }
        }

        return moves;
    }

    /// <summary>
    /// Finds a limit that keeps a move from taking its slots again after its grace period; null if there is none.
    /// </summary>
    /// <remarks>Stalled moves do not count, because they could keep the source out of the routes for days.</remarks>
    internal static CodedMessage? FindLimitOnRemoval(IPlacementState state, Shard shard, ShardMove move)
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
                running.Add(
                    otherShard, other.Kind, other.SourceId, other.TargetId, isLeaving: false, isArriving: false);
            }
        }

        var isOptional = MoveCounts.IsOptional(move.Kind);
        var slots = new MoveSlots(state, running, stalledToBypass: null, isOptional, reservesRepairSlots: false);
        return slots.FindReachedLimit(shard.LeaderId, move.SourceId, state.FindWorker(move.TargetId));
    }

    /// <summary>The number of moves to or from a worker. Moves away from an unhealthy worker do not count.</summary>
    public int CountForWorker(ulong workerId) => all.GetWorkerCounts(workerId).Moves;

    /// <summary>The number of replicas that will move to a worker but are not in its assignment list yet.</summary>
    public int CountArrivingReplicas(ulong workerId) => all.GetWorkerCounts(workerId).Arriving;

    /// <summary>The number of moving shards whose leader is the given worker.</summary>
    public int CountForLeader(ulong workerId) => all.GetLeaderCounts(workerId).Moves;

    /// <summary>The used slots of <c>max_moves_per_worker</c>.</summary>
    internal int CountSlotsOfWorker(ulong workerId) => withSlots.GetWorkerCounts(workerId).Moves;

    /// <summary>The used slots of <c>max_moves_per_leader</c>.</summary>
    internal int CountSlotsOfLeader(ulong workerId) => withSlots.GetLeaderCounts(workerId).Moves;

    /// <summary>The used slots of <c>max_moves_per_zone</c>.</summary>
    public int CountIntoZone(WorkerLocation location) => withSlots.CountIntoZone(location);

    /// <summary>
    /// The number of replicas that a worker will hold once all moves are complete. This is the length of its assignment
    /// list, minus retiring and leaving replicas, plus arriving replicas.
    /// </summary>
    public int GetProjectedReplicaCount(Worker worker)
    {
        var counts = all.GetWorkerCounts(worker.Id);
        return worker.Shards.Count - worker.RetiringShards.Count - counts.Leaving + counts.Arriving;
    }

    /// <summary>The size of all replicas that are being moved to a worker; zero if its disk size is unknown.</summary>
    internal ReplicaSize GetIncomingSize(ulong workerId) => all.GetWorkerCounts(workerId).IncomingSize;

    /// <summary>Whether a stalled move is waiting for this worker.</summary>
    internal bool IsSlowTarget(ulong workerId) => slowTargetIds.Contains(workerId);

    /// <summary>Finds a limit that keeps a move from starting.</summary>
    /// <param name="kind">The kind of move; null for a new shard.</param>
    /// <param name="leaderId">The shard's leader; 0 for none.</param>
    /// <param name="sourceId">The move's source; 0 for none.</param>
    /// <param name="target">The move's target; null to skip the limits that depend on it.</param>
    /// <returns>The limit that is reached; null if there is none.</returns>
    internal CodedMessage? FindReachedLimit(MoveKind? kind, ulong leaderId = 0, ulong sourceId = 0, Worker? target = null)
    {
        var stalledToBypass = MayBypassStalledMoves(kind, target) ? stalled : null;
        var slots = new MoveSlots(state, withSlots, stalledToBypass, MoveCounts.IsOptional(kind), reservesRepairSlots);
        return slots.FindReachedLimit(leaderId, sourceId, target);
    }

    /// <summary>Counts a move that has just been planned or begun, so its replicas have yet to move.</summary>
    internal void Add(Shard shard, MoveKind kind, ulong sourceId, ulong targetId)
    {
        all.Add(shard, kind, sourceId, targetId, isLeaving: sourceId != 0, isArriving: targetId != 0);
        withSlots.Add(shard, kind, sourceId, targetId, isLeaving: sourceId != 0, isArriving: targetId != 0);
        if (kind == MoveKind.CopyRepair && targetId == 0 && WeakenedShards.All(other => other.Id != shard.Id))
        {
            WeakenedShards.Add(shard);
        }
    }

    // Stalled moves must not block repairs, so a repair may exceed a limit that they have used up.
    private bool MayBypassStalledMoves(MoveKind? kind, Worker? target)
    {
        var isRepair = kind is MoveKind.Repair or MoveKind.FillUp;
        if (!isRepair)
        {
            return false;
        }

        // A target that already holds up a stalled move gets no such exception.
        return target is null || !IsSlowTarget(target.Id);
    }

    private void AddFromState(Shard shard, ShardMove move)
    {
        // A replica is leaving while the source's assignment list still has it, and arriving until the target's has it.
        var isLeaving = shard.IsHost(move.SourceId);
        var isArriving = move.HasTarget && !shard.IsHost(move.TargetId);
        all.Add(shard, move.Kind, move.SourceId, move.TargetId, isLeaving, isArriving);
        if (RouteGrace.HasReleasedSlots(state, move) && RouteGrace.GetTimeLeftMs(state, move) > 0)
        {
            return;
        }

        withSlots.Add(shard, move.Kind, move.SourceId, move.TargetId, isLeaving, isArriving);
        if (state.FeatureLevel >= FeatureLevels.RepairsFirst && StalledMoves.IsStalled(state, move))
        {
            stalled ??= new MoveCounts(state);
            stalled.Add(shard, move.Kind, move.SourceId, move.TargetId, isLeaving, isArriving);
            if (StalledMoves.WaitsForTarget(state, shard))
            {
                slowTargetIds.Add(move.TargetId);
            }
        }
    }
}
