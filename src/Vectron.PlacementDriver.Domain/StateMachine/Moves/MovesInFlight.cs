using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>
/// Counts the moves in progress by worker, leader and zone. <see cref="MoveSlots"/> compares these counts with the
/// limits on concurrent moves. Not thread-safe.
/// </summary>
/// <remarks>A move is <em>optional</em> if it is only for balance or placement rules.</remarks>
public sealed class MovesInFlight
{
    private readonly IPlacementState state;
    private readonly SortedDictionary<ulong, WorkerCounts> countsByWorker = [];
    private readonly SortedDictionary<ulong, int> movesByLeader = [];
    private readonly SortedDictionary<ulong, OptionalMoveCounts> optionalMovesByLeader = [];
    private readonly SortedDictionary<WorkerLocation, int> movesByTargetZone;
    private readonly SortedSet<ulong> slowTargetIds = [];

    // Whether optional moves must leave room for repairs and drains. MoveSlots applies this.
    private readonly bool reservesRepairSlots;

    // The same counts for the stalled moves alone; null if no move is stalled.
    private MovesInFlight? stalledMoves;

    private MovesInFlight(IPlacementState state, bool reservesRepairSlots)
    {
        this.state = state;
        this.reservesRepairSlots = reservesRepairSlots;
        movesByTargetZone = new(LocationComparer.ByZone(state.FeatureLevel));
    }

    /// <summary>The number of moves in progress.</summary>
    public int Total { get; private set; }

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

    /// <summary>The number of moves to or from a worker. Moves away from an unhealthy worker do not count.</summary>
    public int CountForWorker(ulong workerId) => countsByWorker.GetValueOrDefault(workerId).Moves;

    /// <summary>The number of replicas that will move to a worker but are not in its assignment list yet.</summary>
    public int CountArrivingReplicas(ulong workerId) => countsByWorker.GetValueOrDefault(workerId).Arriving;

    /// <summary>The number of moving shards whose leader is the given worker.</summary>
    public int CountForLeader(ulong workerId) => movesByLeader.GetValueOrDefault(workerId);

    /// <summary>The number of moves into a zone.</summary>
    public int CountIntoZone(WorkerLocation location) => movesByTargetZone.GetValueOrDefault(location);

    /// <summary>
    /// The number of replicas that a worker will hold once all moves are complete. This is the length of its assignment
    /// list, minus retiring and leaving replicas, plus arriving replicas.
    /// </summary>
    public int GetProjectedReplicaCount(Worker worker)
    {
        var counts = countsByWorker.GetValueOrDefault(worker.Id);
        return worker.Shards.Count - worker.RetiringShards.Count - counts.Leaving + counts.Arriving;
    }

    /// <summary>The size of all replicas that are being moved to a worker; zero if its disk size is unknown.</summary>
    internal ReplicaSize GetIncomingSize(ulong workerId) => countsByWorker.GetValueOrDefault(workerId).IncomingSize;

    /// <summary>Whether a stalled move is waiting for this worker.</summary>
    internal bool IsSlowTarget(ulong workerId) => slowTargetIds.Contains(workerId);

    /// <summary>Counts the optional moves among the shards that a worker leads.</summary>
    internal OptionalMoveCounts CountOptionalForLeader(ulong leaderId) =>
        optionalMovesByLeader.GetValueOrDefault(leaderId);

    /// <summary>Finds a limit that keeps a move from starting.</summary>
    /// <param name="kind">The kind of move; null for a new shard.</param>
    /// <param name="leaderId">The shard's leader; 0 for none.</param>
    /// <param name="sourceId">The move's source; 0 for none.</param>
    /// <param name="target">The move's target; null to skip the limits that depend on it.</param>
    /// <returns>The limit that is reached; null if there is none.</returns>
    internal CodedMessage? FindReachedLimit(MoveKind? kind, ulong leaderId = 0, ulong sourceId = 0, Worker? target = null)
    {
        var stalledToBypass = MayBypassStalledMoves(kind, target) ? stalledMoves : null;
        var slots = new MoveSlots(state, running: this, stalledToBypass, IsOptional(kind), reservesRepairSlots);
        return slots.FindReachedLimit(leaderId, sourceId, target);
    }

    /// <summary>Counts a move that has just been planned or begun, so its replicas have yet to move.</summary>
    internal void Add(Shard shard, MoveKind kind, ulong sourceId, ulong targetId) =>
        AddToCounts(shard, kind, sourceId, targetId, isLeaving: sourceId != 0, isArriving: targetId != 0);

    private static bool IsOptional(MoveKind? kind) => kind is MoveKind.Rebalance or MoveKind.Rule;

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
        AddToCounts(shard, move.Kind, move.SourceId, move.TargetId, isLeaving, isArriving);
        if (state.FeatureLevel >= FeatureLevels.RepairsFirst && StalledMoves.IsStalled(state, move))
        {
            stalledMoves ??= new MovesInFlight(state, reservesRepairSlots: false);
            stalledMoves.AddToCounts(shard, move.Kind, move.SourceId, move.TargetId, isLeaving, isArriving);
            if (StalledMoves.WaitsForTarget(state, shard))
            {
                slowTargetIds.Add(move.TargetId);
            }
        }
    }

    private void AddToCounts(Shard shard, MoveKind kind, ulong sourceId, ulong targetId, bool isLeaving, bool isArriving)
    {
        Total++;
        movesByLeader[shard.LeaderId] = CountForLeader(shard.LeaderId) + 1;
        if (IsOptional(kind))
        {
            AddOptionalMove(shard);
        }

        if (state.FindWorker(sourceId) is { } source)
        {
            AddMoveFrom(source, isLeaving);
        }

        if (state.FindWorker(targetId) is { } target)
        {
            AddMoveTo(target, shard, isArriving);
        }
    }

    private void AddOptionalMove(Shard shard)
    {
        var counts = CountOptionalForLeader(shard.LeaderId);
        counts.Count++;
        if (IsPastAddingAndNotStalled(shard.Move))
        {
            counts.CountPastAddingAndNotStalled++;
        }

        optionalMovesByLeader[shard.LeaderId] = counts;
    }

    private bool IsPastAddingAndNotStalled(ShardMove? move) => move switch
    {
        null => false, // The move has not begun yet.
        { Phase: MovePhase.Starting or MovePhase.Adding } => false,
        _ => !StalledMoves.IsStalled(state, move),
    };

    private void AddMoveFrom(Worker source, bool isLeaving)
    {
        var counts = countsByWorker.GetValueOrDefault(source.Id);

        // A move puts load on its source only if that worker is healthy.
        if (source.Healthy)
        {
            counts.Moves++;
        }

        if (isLeaving)
        {
            counts.Leaving++;
        }

        countsByWorker[source.Id] = counts;
    }

    private void AddMoveTo(Worker target, Shard shard, bool isArriving)
    {
        var counts = countsByWorker.GetValueOrDefault(target.Id);
        counts.Moves++;
        if (isArriving)
        {
            counts.Arriving++;
        }

        var isDiskSizeKnown = target.Resources.DiskBytes > 0;
        if (isDiskSizeKnown)
        {
            counts.IncomingSize = counts.IncomingSize.Add(ReplicaSize.Of(state, shard));
        }

        countsByWorker[target.Id] = counts;
        movesByTargetZone[target.Location] = CountIntoZone(target.Location) + 1;
    }

    private record struct WorkerCounts(int Moves, int Leaving, int Arriving, ReplicaSize IncomingSize);

    /// <summary>The optional moves of one leader.</summary>
    /// <param name="Count">The number of these moves.</param>
    /// <param name="CountPastAddingAndNotStalled">How many of them have added their target and are not stalled.</param>
    internal record struct OptionalMoveCounts(int Count, int CountPastAddingAndNotStalled);
}
