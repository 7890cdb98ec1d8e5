using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>
/// Lets only as many moves start as keep the <see cref="CopyLimit"/> busy. More would choose their targets too early,
/// and repairs would remove dead replicas long before they could replace them.
/// </summary>
/// <param name="state">The state.</param>
/// <param name="reservesRepairSlots">Whether optional moves may use only three quarters of a limit.</param>
internal sealed class CopyQueue(IPlacementState state, bool reservesRepairSlots) : IMoveSlots
{
    // A target needs about two heartbeats to start, and a small copy needs one.
    private const int MovesPerCopy = 3;

    private readonly SortedDictionary<ulong, CopyLoad> loadsByWorker = [];
    private readonly SortedDictionary<WorkerLocation, CopyLoad> loadsByZone =
        new(LocationComparer.ByZone(state.FeatureLevel));

    private readonly SortedSet<ulong> slowTargetIds = [];
    private CopyLoad total;

    // The moves without a target, and the repairs among them.
    private int removalCount;
    private int repairRemovalCount;

    // The moves that have copied, but whose removal is stalled. Each keeps a surplus replica.
    private int heldCount;

    public int UsedCount => total.Total + heldCount;

    public void AddPlanned(Shard shard, MoveKind kind, ulong sourceId, ulong targetId) =>
        Add(shard, kind, sourceId, targetId, CopyLoad.OfWaiting(kind, isStalled: false));

    public void AddRunning(Shard shard, ShardMove move)
    {
        Add(shard, move.Kind, move.SourceId, move.TargetId, CopyLoad.Of(state, move));
        if (move is { HasTarget: true, RemovesFirst: false, Phase: MovePhase.RemovalDue }
            && StalledMoves.IsStalled(state, move))
        {
            heldCount++;
        }

        if (StalledMoves.WaitsForTarget(state, shard))
        {
            slowTargetIds.Add(move.TargetId);
        }
    }

    public bool IsSlowTarget(ulong workerId) => slowTargetIds.Contains(workerId);

    public CodedMessage? FindReachedLimit(MoveKind? kind, ulong leaderId = 0, ulong sourceId = 0, Worker? target = null)
    {
        var settings = state.Settings;
        var mayBypass = target is null || !IsSlowTarget(target.Id);
        var clusterLoad = MoveCounts.IsRepair(kind) ? total : total with { Waiting = total.Waiting + heldCount };
        if (FindIfFull(clusterLoad, settings.MaxMoves, movesPerCopy: 1) is { } totalLimit)
        {
            return MessageCode.TooManyMoves.With(totalLimit);
        }

        // Plans ask this for very many shards, mostly while nothing moves.
        if (total.Total == 0)
        {
            return null;
        }

        foreach (var worker in CopyLoad.FindWorkers(state, leaderId, sourceId, target))
        {
            if (FindIfFull(GetLoad(worker.Id), settings.MaxMovesPerWorker, MovesPerCopy) is { } limit)
            {
                return MessageCode.TooManyMovesOfWorker.With(worker.Id, limit);
            }
        }

        return target is not null
            && FindIfFull(GetLoad(target.Location), settings.MaxMovesPerZone, MovesPerCopy) is { } zoneLimit
            ? MessageCode.TooManyMovesIntoZone.With(target.Location.Zone, zoneLimit)
            : null;

        int? FindIfFull(CopyLoad load, int setting, int movesPerCopy) => MoveCounts.IsRepair(kind)
            ? FindLimitOnRepair(load, setting, movesPerCopy, mayBypass)
            : FindLimitOnOtherMove(load, setting, movesPerCopy, kind);
    }

    // A removal takes no slot of a worker or a zone. Only the number of such moves has a limit.
    public CodedMessage? FindLimitOnRemoval(MoveKind kind, ulong leaderId, ulong sourceId)
    {
        var count = MoveCounts.IsRepair(kind) ? repairRemovalCount : removalCount;
        return count >= state.Settings.MaxMoves ? MessageCode.TooManyMoves.With(state.Settings.MaxMoves) : null;
    }

    public int CountRoomOfWorker(ulong workerId) =>
        (MovesPerCopy * state.Settings.MaxMovesPerWorker) - GetLoad(workerId).Total;

    public int CountRoomOfLeader(ulong workerId) => CountRoomOfWorker(workerId);

    public int CountRoomInZone(WorkerLocation location) =>
        (MovesPerCopy * state.Settings.MaxMovesPerZone) - GetLoad(location).Total;

    public bool IsHeldByLeaderLimit(ulong workerId) =>
        CountRoomOfWorker(workerId) <= 0
        && GetLoad(workerId).Running < state.Settings.MaxMovesPerWorker
        && NewVoterLimit.CountRoom(state, state.FindWorker(workerId)!) <= 0;

    // No other kind of move keeps a repair from starting, unless it copies. A stalled repair does so only if the copies
    // have reached their limit, because it then probably waits for them.
    private static int? FindLimitOnRepair(CopyLoad load, int setting, int movesPerCopy, bool mayBypass)
    {
        var copyLimit = mayBypass ? MoveLimits.ExtendPastStalledMoves(setting, load.StalledRunning) : setting;
        var waiting = mayBypass && load.Running < copyLimit ? load.ActiveRepairs : load.WaitingRepairs;
        var limit = Math.Max(movesPerCopy * setting, copyLimit);
        return load.Running + waiting >= limit ? limit : null;
    }

    private int? FindLimitOnOtherMove(CopyLoad load, int setting, int movesPerCopy, MoveKind? kind)
    {
        var leavesRoom = reservesRepairSlots && MoveCounts.IsOptional(kind);
        var limit = movesPerCopy * (leavesRoom ? MoveLimits.LeaveRoomForRepairs(setting) : setting);
        return load.Total >= limit ? limit : null;
    }

    private void Add(Shard shard, MoveKind kind, ulong sourceId, ulong targetId, CopyLoad load)
    {
        if (targetId == 0)
        {
            removalCount++;
            repairRemovalCount += MoveCounts.IsRepair(kind) ? 1 : 0;
            return;
        }

        if (load.Total == 0 || state.FindWorker(targetId) is not { } target)
        {
            return;
        }

        total = total.Add(load);
        loadsByZone[target.Location] = GetLoad(target.Location).Add(load);
        foreach (var worker in CopyLoad.FindWorkers(state, shard.LeaderId, sourceId, target))
        {
            loadsByWorker[worker.Id] = GetLoad(worker.Id).Add(load);
        }
    }

    private CopyLoad GetLoad(ulong workerId) => loadsByWorker.GetValueOrDefault(workerId);

    private CopyLoad GetLoad(WorkerLocation zone) => loadsByZone.GetValueOrDefault(zone);
}
