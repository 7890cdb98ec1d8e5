using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>
/// Counts the moves in progress by worker, leader and zone, and checks the limits on concurrent moves. Each move takes
/// one <em>slot</em> of each limit. Moves for balance or placement rules are <em>optional</em>. Not thread-safe.
/// </summary>
/// <remarks>
/// Each limit is a setting, which three rules adjust. For a setting of 4:
/// <list type="bullet">
/// <item>If slots are reserved for repairs, an optional move may start only while fewer than 3 moves run.</item>
/// <item>A repair may <em>bypass</em> stalled moves: if they hold all 4 slots, it gets a fifth. If that repair stalls
/// too, the next gets a sixth, and so on up to 8.</item>
/// <item>The limit per leader reserves no slots, but has extra ones; see <see cref="GetLeaderLimit"/>.</item>
/// </list>
/// </remarks>
public sealed class MovesInFlight
{
    private readonly IPlacementState state;
    private readonly SortedDictionary<ulong, WorkerCounts> countsByWorker = [];
    private readonly SortedDictionary<ulong, int> movesByLeader = [];
    private readonly SortedDictionary<ulong, OptionalMoveCounts> optionalMovesByLeader = [];
    private readonly SortedDictionary<WorkerLocation, int> movesByTargetZone;
    private readonly SortedSet<ulong> slowTargetIds = [];
    private readonly bool reservesRepairSlots;

    // The same counts for the stalled moves alone; null if no move is stalled.
    private MovesInFlight? stalled;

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
    /// <param name="reservesRepairSlots">Whether moves for balance and rules must leave room for repairs and drains at every limit.</param>
    public static MovesInFlight Of(IPlacementState state, bool reservesRepairSlots = false)
    {
        var moves = new MovesInFlight(state, reservesRepairSlots);
        foreach (var id in state.MovingShards)
        {
            if (state.FindShard(id) is { Move: { } move } shard)
            {
                moves.AddRunning(shard, move);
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

    /// <summary>The size of all replicas that are being moved to a worker.</summary>
    internal ReplicaSize GetIncomingSize(ulong workerId) => countsByWorker.GetValueOrDefault(workerId).IncomingSize;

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
        // The counts of the stalled moves that this move may bypass; null if there are none.
        var bypassed = MayBypassStalledMoves(kind, target) ? stalled : null;
        var totalLimit = GetLimit(kind, state.Settings.MaxMoves, bypassed?.Total);
        if (Total >= totalLimit)
        {
            return MessageCode.TooManyMoves.With(totalLimit);
        }

        if (leaderId != 0 && CheckLeaderLimit(kind, leaderId, bypassed) is { } leaderLimit)
        {
            return leaderLimit;
        }

        if (sourceId != 0 && CheckWorkerLimit(kind, sourceId, bypassed) is { } sourceLimit)
        {
            return sourceLimit;
        }

        if (target is null)
        {
            return null;
        }

        return CheckWorkerLimit(kind, target.Id, bypassed) ?? CheckZoneLimit(kind, target.Location, bypassed);
    }

    /// <summary>Counts a move that is about to begin.</summary>
    internal void Add(Shard shard, MoveKind kind, ulong sourceId, ulong targetId) =>
        AddToCounts(shard, kind, sourceId, targetId, isLeaving: sourceId != 0, isArriving: targetId != 0);

    private static bool IsOptional(MoveKind? kind) => kind is MoveKind.Rebalance or MoveKind.Rule;

    private bool MayBypassStalledMoves(MoveKind? kind, Worker? target)
    {
        var isRepair = kind is MoveKind.Repair or MoveKind.FillUp;
        if (!isRepair)
        {
            return false;
        }

        // A target that already holds up a stalled move gets no extra slot.
        return target is null || !IsSlowTarget(target.Id);
    }

    // bypassedCount is the number of stalled moves that the new move may bypass; null for none.
    private int GetLimit(MoveKind? kind, int setting, int? bypassedCount)
    {
        if (IsOptional(kind) && reservesRepairSlots)
        {
            // Optional moves may use only three quarters of the slots.
            return Math.Max(setting * 3 / 4, 1);
        }

        if (bypassedCount is not { } stalledCount)
        {
            return setting;
        }

        var slotsForStalledAndOneRepair = stalledCount + 1;
        return Math.Clamp(slotsForStalledAndOneRepair, min: setting, max: 2 * setting);
    }

    private CodedMessage? CheckLeaderLimit(MoveKind? kind, ulong leaderId, MovesInFlight? bypassed)
    {
        var limit = GetLeaderLimit(kind, leaderId, bypassed);
        return CountForLeader(leaderId) >= limit ? MessageCode.TooManyMovesOfLeader.With(leaderId, limit) : null;
    }

    // The limit per leader has extra slots, because one worker often leads all shards of a collection, and a move
    // spends most of its time waiting for reports.
    private int GetLeaderLimit(MoveKind? kind, ulong leaderId, MovesInFlight? bypassed)
    {
        var setting = state.Settings.MaxMovesPerLeader;
        var usualLimit = GetLimit(kind, setting, bypassed?.CountForLeader(leaderId));
        if (state.FeatureLevel < FeatureLevels.ExtraLeaderSlots)
        {
            return usualLimit;
        }

        var optionalMoves = optionalMovesByLeader.GetValueOrDefault(leaderId);
        if (IsOptional(kind))
        {
            // Each optional move that has added its target and is not stalled makes room for another. With a
            // setting of 4 and two such moves, the limit is 6. It never exceeds 8.
            var extraSlots = Math.Min(optionalMoves.PastAdding, setting);
            return setting + extraSlots;
        }

        // Optional moves must not crowd out repairs and drains. With a setting of 4 and six optional moves, the limit
        // is at least 6 + 1.
        var quarterRoundedUp = (setting + 3) / 4;
        return Math.Max(usualLimit, optionalMoves.All + quarterRoundedUp);
    }

    private CodedMessage? CheckWorkerLimit(MoveKind? kind, ulong workerId, MovesInFlight? bypassed)
    {
        var limit = GetLimit(kind, state.Settings.MaxMovesPerWorker, bypassed?.CountForWorker(workerId));
        return CountForWorker(workerId) >= limit ? MessageCode.TooManyMovesOfWorker.With(workerId, limit) : null;
    }

    private CodedMessage? CheckZoneLimit(MoveKind? kind, WorkerLocation location, MovesInFlight? bypassed)
    {
        var limit = GetLimit(kind, state.Settings.MaxMovesPerZone, bypassed?.CountIntoZone(location));
        return CountIntoZone(location) >= limit ? MessageCode.TooManyMovesIntoZone.With(location.Zone, limit) : null;
    }

    private void AddRunning(Shard shard, ShardMove move)
    {
        var isLeaving = shard.IsHost(move.SourceId);
        var isArriving = move.HasTarget && !shard.IsHost(move.TargetId);
        AddToCounts(shard, move.Kind, move.SourceId, move.TargetId, isLeaving, isArriving);
        if (state.FeatureLevel >= FeatureLevels.RepairsFirst && StalledMoves.IsStalled(state, move))
        {
            stalled ??= new MovesInFlight(state, reservesRepairSlots: false);
            stalled.Add(shard, move.Kind, move.SourceId, move.TargetId);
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
        var counts = optionalMovesByLeader.GetValueOrDefault(shard.LeaderId);
        counts.All++;
        if (IsProgressingPastAdding(shard.Move))
        {
            counts.PastAdding++;
        }

        optionalMovesByLeader[shard.LeaderId] = counts;
    }

    private bool IsProgressingPastAdding(ShardMove? move) => move switch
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

    private record struct OptionalMoveCounts(int All, int PastAdding);
}
