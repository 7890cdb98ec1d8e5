using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>Collects the moves of one plan, and tracks their effect on the loads and the move limits.</summary>
internal sealed class MovePlanning
{
    private readonly SortedSet<ulong> plannedShardIds = [];
    private readonly SortedDictionary<ulong, bool> isCutOffByWorkerId = [];
    private CandidatePool? pool;
    private ulong[]? safeShardIds;

    public MovePlanning(PlacementSnapshot snapshot, bool enforcesMoveLimits)
    {
        Snapshot = snapshot;
        Context = new PlacementContext(snapshot, enforcesMoveLimits);
        Health = new HealthContext(snapshot, Context);
        Targets = new TargetSearch(this);
    }

    public PlacementSnapshot Snapshot { get; }

    public PlacementContext Context { get; }

    public HealthContext Health { get; }

    public TargetSearch Targets { get; }

    /// <summary>The moves planned so far, most urgent first.</summary>
    public List<MoveStart> Moves { get; } = [];

    /// <summary>The workers that may get replicas; created when the first target is needed.</summary>
    public CandidatePool Pool => pool ??= new CandidatePool(Context.Eligible, Context.InFlight.GetProjectedReplicaCount, Snapshot.FeatureLevel);

    /// <summary>Whether no further move may start.</summary>
    public bool IsMoveLimitReached => Context.EnforcesMoveLimits && Context.InFlight.Total >= Snapshot.Settings.MaxMoves;

    /// <summary>
    /// Whether a concurrency limit delays a necessary move. Balancing then has to wait, because that move will change
    /// the balance.
    /// </summary>
    public bool HasThrottledMoves => ThrottledMoveCount > 0;

    /// <summary>The number of moves that are delayed by a concurrency limit.</summary>
    public int ThrottledMoveCount { get; private set; }

    /// <summary>Whether no further balancing move may start. Balancing leaves room for moves that are necessary.</summary>
    public bool IsBalancingLimitReached => Context.EnforcesMoveLimits && Context.InFlight.Total >= (Snapshot.Settings.MaxMoves + 1) / 2;

    /// <summary>Whether a move may be planned for a shard.</summary>
    public bool CanPlanMove(Shard shard) => !plannedShardIds.Contains(shard.Id) && MoveStartRule.FindObstacle(Snapshot, shard) is null;

    /// <summary>Whether a shard has a move in progress or in this plan. Another move must wait for it.</summary>
    public bool HasPendingMove(Shard shard) => plannedShardIds.Contains(shard.Id) || shard.IsMoving;

    /// <summary>
    /// Whether a new replica of a shard would be complete. The first call checks all shards and caches the results.
    /// The cache helps when no shard can be moved, because planners then ask about each shard many times.
    /// </summary>
    public bool CanCopySafely(ulong shardId)
    {
        safeShardIds ??= [.. Snapshot.Shards.Values.Where(shard => !CopyRule.NewReplicaMayBeEmpty(Snapshot, shard)).Select(shard => shard.Id)];
        return Array.BinarySearch(safeShardIds, shardId) >= 0;
    }

    /// <summary>Whether this plan has a move for a shard.</summary>
    public bool IsPlanned(Shard shard) => plannedShardIds.Contains(shard.Id);

    /// <summary>Returns the reason to wait if the shard is busy or any replica is not live; otherwise null.</summary>
    public Wait? CheckIdleAndFullyLive(Shard shard)
    {
        if (!CanPlanMove(shard))
        {
            return new Wait(WaitReason.Busy, shard);
        }

        var nonLiveReplicaId = shard.Replicas.FirstOrDefault(id => !Snapshot.IsLive(shard, id));
        return nonLiveReplicaId == 0 ? null
            : Snapshot.CountLiveReplicas(shard) <= shard.Replicas.Length / 2 ? new Wait(WaitReason.NoMajority, shard)
            : new Wait(Snapshot.IsDead(shard, nonLiveReplicaId) ? WaitReason.NotIntact : WaitReason.NotDeadYet, shard, nonLiveReplicaId);
    }

    /// <summary>
    /// Returns why an optional move must wait; null if it may start. An optional move only improves the placement of an
    /// intact shard.
    /// </summary>
    public Wait? FindWaitForOptionalMove(Shard shard) =>
        Snapshot.FeatureLevel < FeatureLevels.PlacementFixes ? new Wait(WaitReason.FeatureLevel, shard)
        : CheckIdleAndFullyLive(shard)
            ?? (shard.Replicas.Length != shard.ReplicationFactor ? new Wait(WaitReason.NotIntact, shard)
            : IsBalancingLimitReached ? RecordThrottledMove(shard)
            : null);

    /// <summary>Whether a silent worker has only lost contact with the driver, and still serves its shards.</summary>
    public bool IsCutOff(ulong workerId)
    {
        if (!isCutOffByWorkerId.TryGetValue(workerId, out var isCutOff))
        {
            isCutOff = MoveObstacle.FindLivenessWitness(Snapshot, workerId) != 0;
            isCutOffByWorkerId.Add(workerId, isCutOff);
        }

        return isCutOff;
    }

    /// <summary>Plans a replica for a shard on the best worker that every decider allows.</summary>
    /// <param name="shard">A shard for which <see cref="CanPlanMove"/> is true.</param>
    /// <param name="kind">The kind of move.</param>
    /// <param name="sourceId">The worker whose replica is replaced; 0 for none.</param>
    /// <param name="reason">Why the move is needed. This method appends why it chose the target.</param>
    /// <param name="neighbourLimit">
    /// The target must have fewer neighbours than this; null for no limit. Neighbours are the shard's other replicas in
    /// the target's zone or rack. The zone counts are compared first, and the rack counts break a tie.
    /// </param>
    /// <returns>Why no move was planned; null if one was.</returns>
    public Wait? TryAdd(Shard shard, MoveKind kind, ulong sourceId, CodedMessage reason, (int InZone, int InRack)? neighbourLimit = null)
    {
        if (FindWaitForSource(shard, kind, sourceId) is { } wait)
        {
            return wait;
        }

        var isThrottled = false;
        var minSeparation = neighbourLimit == (1, 0) ? Separation.Zone : Separation.Worker;
        var target = FindTarget(CanReceive);

        // A worker that failed to start one shard will probably fail again. Use another worker, unless that would
        // spread the replicas less widely.
        if (target is not null && FailedStartDecider.ShouldAvoid(Snapshot, target.Worker))
        {
            var neighbours = CountNeighbours(target);
            isThrottled = false;
            target = FindTarget(other => !FailedStartDecider.ShouldAvoid(Snapshot, other.Worker) && CountNeighbours(other).CompareTo(neighbours) <= 0 && CanReceive(other))
                ?? (isThrottled ? null : target);
        }

        if (target is null)
        {
            return isThrottled ? RecordThrottledMove(shard) : new Wait(WaitReason.NoTarget, shard, sourceId, kind) { NeighbourLimit = neighbourLimit };
        }

        Add(shard, kind, sourceId, target, reason);
        return null;

        (int InZone, int InRack) CountNeighbours(Candidate candidate) => Topology.CountNeighbours(Snapshot, shard, candidate.Worker.Location, sourceId);

        Candidate? FindTarget(Func<Candidate, bool> canReceive) => Targets.Find(
            shard, kind, sourceId, neighbourLimit, canReceive, isAcceptable => Pool.FindBest(GetOtherReplicaLocations(shard, sourceId), minSeparation, donor: null, isAcceptable));

        bool CanReceive(Candidate candidate)
        {
            var verdict = Topology.IsBelowNeighbourLimit(Snapshot, shard, candidate.Worker.Location, sourceId, neighbourLimit)
                ? Evaluate(candidate.Worker, shard, kind, sourceId)
                : Verdict.No;
            isThrottled |= verdict == Verdict.Throttle;
            return verdict == Verdict.Yes;
        }
    }

    /// <summary>Plans to remove a replica without adding another.</summary>
    /// <returns>Why no move was planned; null if one was.</returns>
    public Wait? TryRemove(Shard shard, MoveKind kind, ulong sourceId, CodedMessage reason)
    {
        var wait = FindWaitForSource(shard, kind, sourceId);
        if (wait is null)
        {
            RecordMove(shard, kind, sourceId, 0, reason);
        }

        return wait;
    }

    /// <summary>Plans a move to a target that was already chosen. Adds the target's load to the reason text.</summary>
    public void Add(Shard shard, MoveKind kind, ulong sourceId, Candidate target, CodedMessage reason) =>
        AddWithFullReason(shard, kind, sourceId, target, MessageCode.PlanTarget.With(reason, target.Id, target.Load, Pool.Count));

    /// <summary>Plans a move to a target that was already chosen. Adds nothing to the reason text.</summary>
    public void AddWithFullReason(Shard shard, MoveKind kind, ulong sourceId, Candidate target, CodedMessage reason)
    {
        RecordMove(shard, kind, sourceId, target.Id, reason);
        Pool.AddReplica(target);
        if (sourceId != 0 && Pool.Find(sourceId) is { } source)
        {
            Pool.RemoveReplica(source);
        }
    }

    /// <summary>
    /// Decides whether a worker may get a replica of the shard. The worker must already be eligible, because only
    /// <see cref="DeciderChain.ShardDeciders"/> are asked.
    /// </summary>
    public Verdict Evaluate(Worker worker, Shard shard, MoveKind kind, ulong sourceId) =>
        DeciderChain.EvaluateShard(new PlacementRequest(Context, worker, shard, kind, sourceId));

    /// <summary>Whether a concurrency limit forbids a move, regardless of its target.</summary>
    public bool IsMoveThrottled(Shard shard, ulong sourceId) => Context.EnforcesMoveLimits
        && Context.InFlight.FindReachedLimit(Snapshot.Settings, shard.LeaderId, sourceId) is not null;

    /// <summary>
    /// Whether two workers may exchange replicas. The caller has checked each of the two moves on its own. This method
    /// checks that the concurrency limits allow both at once.
    /// </summary>
    public bool HasRoomForSwap(Shard firstShard, Shard secondShard, Worker firstWorker, Worker secondWorker)
    {
        var (moves, settings) = (Context.InFlight, Snapshot.Settings);
        return !Context.EnforcesMoveLimits
            || (moves.Total + 2 <= settings.MaxMoves
                && moves.CountForWorker(firstWorker.Id) + 2 <= settings.MaxMovesPerWorker
                && moves.CountForWorker(secondWorker.Id) + 2 <= settings.MaxMovesPerWorker
                && moves.CountIntoZone(firstWorker.Location) + 2 <= settings.MaxMovesPerZone
                && moves.CountIntoZone(secondWorker.Location) + 2 <= settings.MaxMovesPerZone
                && (firstShard.LeaderId != secondShard.LeaderId || moves.CountForLeader(firstShard.LeaderId) + 2 <= settings.MaxMovesPerLeader));
    }

    /// <summary>
    /// Returns the locations of the shard's replicas, except the source replica. Each location is represented by a
    /// <see cref="Candidate"/>.
    /// </summary>
    public List<Candidate> GetOtherReplicaLocations(Shard shard, ulong sourceId)
    {
        var others = new List<Candidate>(shard.Replicas.Length);
        foreach (var id in shard.Replicas)
        {
            if (id != sourceId && Pool.FindCandidateAtLocationOf(Snapshot.Workers[id]) is { } other)
            {
                others.Add(other);
            }
        }

        return others;
    }

    // CopyKept means that the source replica must stay, because its replacement might be empty.
    private Wait? FindWaitForSource(Shard shard, MoveKind kind, ulong sourceId) =>
        !CopyRule.MayReplace(Snapshot, shard, kind, sourceId, target: null) ? new Wait(WaitReason.CopyKept, shard, sourceId, kind)
        : IsMoveThrottled(shard, sourceId) ? RecordThrottledMove(shard)
        : null;

    private Wait RecordThrottledMove(Shard shard)
    {
        ThrottledMoveCount++;
        return new Wait(WaitReason.Limit, shard);
    }

    private void RecordMove(Shard shard, MoveKind kind, ulong sourceId, ulong targetId, CodedMessage reason)
    {
        Moves.Add(new MoveStart(shard.Id, kind, sourceId, targetId, shard.Epoch, reason.ToFeatureLevel(Snapshot.FeatureLevel)));
        plannedShardIds.Add(shard.Id);
        Context.InFlight.Add(shard, sourceId, targetId);
    }
}
