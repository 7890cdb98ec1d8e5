using Vectron.PlacementDriver.StateMachine.Legacy;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>Counts moves by worker, by shard leader and by the zone of their target. Not thread-safe.</summary>
internal sealed class MoveCounts(IPlacementState state)
{
    // A worker may measure its disk less often than it reports it. This is the time of two heartbeats.
    private const long DiskReportDelayMs = 10_000;

    private readonly SortedDictionary<ulong, WorkerCounts> countsByWorker = [];
    private readonly SortedDictionary<ulong, LeaderCounts> countsByLeader = [];
    private readonly SortedDictionary<ulong, Incoming> incomingByTarget = [];
    private readonly SortedDictionary<WorkerLocation, int> movesByTargetZone =
        new(LocationComparer.ByZone(state.FeatureLevel));

    public int Total { get; private set; }

    public DiskEstimator Disks { get; } = new(state);

    /// <summary>Whether a move can wait for those that replace dead replicas or drain a worker.</summary>
    public static bool IsOptional(MoveKind? kind) => kind is MoveKind.Rebalance or MoveKind.Rule or MoveKind.CopyRepair;

    /// <summary>Whether a move replaces a dead replica, or adds a missing one.</summary>
    public static bool IsRepair(MoveKind? kind) => kind is MoveKind.Repair or MoveKind.FillUp;

    public WorkerCounts GetWorkerCounts(ulong workerId) => countsByWorker.GetValueOrDefault(workerId);

    public LeaderCounts GetLeaderCounts(ulong leaderId) => countsByLeader.GetValueOrDefault(leaderId);

    public int CountIntoZone(WorkerLocation location) => movesByTargetZone.GetValueOrDefault(location);

    /// <summary>The size of the new copies that a worker's disk figure cannot show yet.</summary>
    public ReplicaSize GetIncomingSize(ulong workerId)
    {
        if (!incomingByTarget.TryGetValue(workerId, out var incoming))
        {
            return default;
        }

        while (incoming.Unsized.TryDequeue(out var shard))
        {
            incoming.Size = incoming.Size.Add(Disks.GetSize(shard));
        }

        return incoming.Size;
    }

    public void Add(Shard shard, MoveKind kind, ulong sourceId, ulong targetId, bool isLeaving, bool isArriving)
    {
        Total++;
        AddMoveOfLeader(shard, kind);
        if (state.FindWorker(sourceId) is { } source)
        {
            AddMoveFrom(source, isLeaving);

            // A target that is given up may still receive its copy.
            if (shard.Move is { IsRollBack: true } && state.FeatureLevel >= Level14.DiskEstimates)
            {
                AddIncoming(sourceId, shard);
            }
        }

        if (state.FindWorker(targetId) is { } target)
        {
            AddMoveTo(target, shard, isArriving);
        }
    }

    private void AddMoveOfLeader(Shard shard, MoveKind kind)
    {
        var counts = GetLeaderCounts(shard.LeaderId);
        counts.Moves++;
        if (IsOptional(kind))
        {
            counts.OptionalMoves++;
            if (IsWellUnderWay(shard.Move))
            {
                counts.OptionalMovesWellUnderWay++;
            }
        }

        countsByLeader[shard.LeaderId] = counts;
    }

    private bool IsWellUnderWay(ShardMove? move) => move switch
    {
        null => false, // The move has not begun yet.
        { Phase: MovePhase.Starting or MovePhase.Adding } => false,
        _ => !StalledMoves.IsStalled(state, move),
    };

    private void AddMoveFrom(Worker source, bool isLeaving)
    {
        var counts = GetWorkerCounts(source.Id);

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
        var counts = GetWorkerCounts(target.Id);
        counts.Moves++;
        if (isArriving)
        {
            counts.Arriving++;
        }

        var isDiskSizeKnown = target.Resources.DiskBytes > 0;
        if (isDiskSizeKnown && !CanDiskShowCopy(target, shard.Move) && !IsCopyLost(shard))
        {
            AddIncoming(target.Id, shard);
        }

        countsByWorker[target.Id] = counts;
        movesByTargetZone[target.Location] = CountIntoZone(target.Location) + 1;
    }

    // An estimate reads all shards of some workers, so it waits until it is needed. Older levels estimated at once.
    private void AddIncoming(ulong targetId, Shard shard)
    {
        var incoming = incomingByTarget.GetValueOrDefault(targetId) ?? (incomingByTarget[targetId] = new Incoming());
        incoming.Unsized.Enqueue(shard);
        if (state.FeatureLevel < Level14.DiskEstimates)
        {
            _ = GetIncomingSize(targetId);
        }
    }

    // A group that lost a disk and has no leader sends no copy, so other moves must not wait for one.
    private bool IsCopyLost(Shard shard) =>
        state.FeatureLevel >= Level14.DiskEstimates
        && shard.Replicas.Any(id => state.FindWorker(id) is { IsRetired: true })
        && !state.HasLeader(shard);

    private bool CanDiskShowCopy(Worker target, ShardMove? move)
    {
        if (move is null || state.FeatureLevel < Level13.CopyLimits || CopyLoad.Of(state, move).Total > 0)
        {
            return false;
        }

        return state.FeatureLevel < Level14.DiskEstimates
            || move.Phase == MovePhase.Removing
            || (move.Phase == MovePhase.RemovalDue
                && target.LastHeartbeatUnixMs - move.PhaseSinceUnixMs >= DiskReportDelayMs);
    }

    /// <summary>The moves to or from one worker.</summary>
    internal record struct WorkerCounts(int Moves, int Leaving, int Arriving);

    /// <summary>
    /// The moves of the shards that one worker leads. Each optional move that is well under way earns the leader an
    /// extra slot in <see cref="Level12SlotCheck"/>.
    /// </summary>
    internal record struct LeaderCounts(int Moves, int OptionalMoves, int OptionalMovesWellUnderWay);

    private sealed class Incoming
    {
        public Queue<Shard> Unsized { get; } = [];

        public ReplicaSize Size { get; set; }
    }
}
