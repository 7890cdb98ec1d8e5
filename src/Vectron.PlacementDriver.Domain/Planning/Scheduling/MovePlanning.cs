using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>
/// Collects the moves of one plan, and tracks their effect on the workers' replica counts and on the limits on
/// concurrent moves. A plan that does not enforce those limits is called a <em>forecast</em>.
/// </summary>
/// <remarks>
/// <para>A checker asks for a move with <see cref="AddReplicaOrWait"/> or <see cref="RemoveReplicaOrWait"/>. Either the
/// move is added to <see cref="Moves"/>, or the checker gets a <see cref="Wait"/> that says why not.</para>
/// <para>A move is <em>optional</em> if it only places an intact shard better. Others are <em>necessary</em>.</para>
/// </remarks>
internal sealed class MovePlanning
{
    // Once this many moves have found their targets busy, planning leaves the remaining shards to a later plan.
    private const int MaxBusyTargets = 1_000;

    // The sample has one shard or worker in this many.
    private const int SamplingRatio = 64;
    private const int MovesPerSwap = 2;

    // One pool of possible targets for each set of placement rules. A worker can be in several pools.
    private readonly List<(MatchingWorkers Workers, CandidatePool Pool)> pools = [];
    private readonly SortedSet<ulong> plannedShardIds = [];
    private readonly CachedPredicate isCutOff;
    private readonly CachedPredicate canCopySafely;
    private int busyTargetCount;

    public MovePlanning(
        PlacementSnapshot snapshot, bool enforcesMoveLimits, CancellationToken cancellationToken = default)
    {
        Snapshot = snapshot;
        var reservesRepairSlots = snapshot.FeatureLevel >= FeatureLevels.RepairsFirst;
        Context = new PlacementContext(snapshot, enforcesMoveLimits, reservesRepairSlots: reservesRepairSlots);
        Budget = new PlanBudget(cancellationToken);
        Health = new HealthContext(snapshot, Context);
        Targets = new TargetSearch(this);
        isCutOff = new(IsSilentButSeenAsLeader);
        canCopySafely = new(WouldNewReplicaBeComplete);
    }

    public PlacementSnapshot Snapshot { get; }

    public PlacementContext Context { get; }

    public HealthContext Health { get; }

    public TargetSearch Targets { get; }

    /// <summary>Limits the work of planning. See <see cref="IsPartial"/> and <see cref="ShouldTry"/>.</summary>
    public PlanBudget Budget { get; }

    /// <summary>The only shards whose violations are fixed; null for all shards.</summary>
    public ImmutableSortedSet<ulong>? Scope { get; init; }

    /// <summary>
    /// Whether targets are also chosen by their share of the collection. A plan for a few shards of a large cluster skips
    /// that, because counting the collections would be most of its cost.
    /// </summary>
    public bool SpreadsCollections => Scope is null && Snapshot.FeatureLevel >= FeatureLevels.CollectionSpread;

    /// <summary>Whether this is a forecast that stopped early, so that more moves may be needed.</summary>
    public bool IsPartial => !Context.EnforcesMoveLimits && Budget.IsExhausted;

    /// <summary>The moves planned so far, most urgent first.</summary>
    public List<MoveStart> Moves { get; } = [];

    /// <summary>The workers that may get replicas; created when the first target is needed.</summary>
    public CandidatePool Pool => GetOrCreatePool(Context.GetMatchingWorkers(CollectionPlacement.Anywhere));

    /// <summary>Whether no further move may start, not even a repair, which has the highest limit.</summary>
    public bool IsMoveLimitReached => IsPartial || AreTooManyTargetsBusy || IsLimitReachedFor(MoveKind.Repair);

    /// <summary>
    /// Whether a concurrency limit delays a necessary move. Balancing then has to wait, because that move will change
    /// the balance.
    /// </summary>
    public bool HasThrottledMoves => ThrottledMoveCount > 0;

    /// <summary>The number of moves that are delayed by a concurrency limit.</summary>
    public int ThrottledMoveCount { get; private set; }

    /// <summary>Whether no further balancing move may start. Balancing leaves room for moves that are necessary.</summary>
    public bool IsBalancingLimitReached => IsPartial || IsHalfOfMoveLimitUsed;

    private bool AreTooManyTargetsBusy => Context.EnforcesMoveLimits && busyTargetCount >= MaxBusyTargets;

    private bool IsHalfOfMoveLimitUsed =>
        Context.EnforcesMoveLimits && Context.InFlight.Total >= (Snapshot.Settings.MaxMoves + 1) / 2;

    /// <summary>Whether the cluster-wide limit allows no further move of a kind.</summary>
    public bool IsLimitReachedFor(MoveKind kind) =>
        Context.EnforcesMoveLimits && Context.InFlight.FindReachedLimit(kind) is not null;

    /// <summary>The workers among which the target for a shard is searched.</summary>
    public CandidatePool GetPool(Shard shard) => Snapshot.FeatureLevel >= FeatureLevels.CollectionSpread
        ? GetOrCreatePool(Context.GetMatchingWorkers(shard))
        : Pool;

    /// <summary>
    /// Whether to look for an optional move for the given shard id or worker id. Once the <see cref="Budget"/> is used
    /// up, only a sample of the ids is tried. The sample changes with the clock, so later plans try the other ids.
    /// </summary>
    public bool ShouldTry(ulong id)
    {
        var isSampling = Budget.IsExhausted && Snapshot.FeatureLevel >= FeatureLevels.CollectionSpread;
        if (!isSampling)
        {
            return true;
        }

        var clockSeconds = (ulong)(Snapshot.ClockUnixMs / 1000);
        return (id + clockSeconds) % SamplingRatio == 0;
    }

    /// <summary>
    /// Whether automatic balancing may make a move. It must not move a replica that an operator placed. Nor may it use
    /// the shard's last spare worker if that worker has just joined, because a coming drain may need it as its target.
    /// </summary>
    public bool MayBalance(Shard shard, ulong sourceId, Worker target) =>
        !WasPlacedByHand(shard, sourceId)
        && !NewcomerWait.DelaysMove(Snapshot, Context.GetMatchingWorkers(shard), shard, target);

    /// <summary>Whether a move may be planned for a shard.</summary>
    public bool CanPlanMove(Shard shard) =>
        !plannedShardIds.Contains(shard.Id) && MoveStartRule.FindObstacle(Snapshot, shard) is null;

    /// <summary>Whether a shard has a move in progress or in this plan. Another move must wait for it.</summary>
    public bool HasPendingMove(Shard shard) => plannedShardIds.Contains(shard.Id) || shard.IsMoving;

    /// <summary>Whether a new replica of a shard would be complete.</summary>
    public bool CanCopySafely(ulong shardId) => canCopySafely.IsTrueFor(shardId);

    /// <summary>Whether this plan has a move for a shard.</summary>
    public bool IsPlanned(Shard shard) => plannedShardIds.Contains(shard.Id);

    /// <summary>Returns the reason to wait if the shard is busy or any replica is not live; otherwise null.</summary>
    public Wait? CheckIdleAndFullyLive(Shard shard)
    {
        if (!CanPlanMove(shard))
        {
            return new Wait(WaitReason.Busy, shard);
        }

        foreach (var replica in Snapshot.GetReplicas(shard))
        {
            if (replica.IsLive)
            {
                continue;
            }

            if (Snapshot.CountLiveReplicas(shard) <= shard.Replicas.Length / 2)
            {
                return new Wait(WaitReason.NoMajority, shard);
            }

            var reason = replica.IsDead ? WaitReason.NotIntact : WaitReason.NotDeadYet;
            return new Wait(reason, shard, replica.WorkerId);
        }

        return null;
    }

    /// <summary>Returns why an optional move must wait; null if it may start.</summary>
    public Wait? FindWaitForOptionalMove(Shard shard)
    {
        if (Snapshot.FeatureLevel < FeatureLevels.PlacementFixes)
        {
            return new Wait(WaitReason.FeatureLevel, shard);
        }

        if (CheckIdleAndFullyLive(shard) is { } wait)
        {
            return wait;
        }

        if (shard.Replicas.Length != shard.ReplicationFactor)
        {
            return new Wait(WaitReason.NotIntact, shard);
        }

        return IsHalfOfMoveLimitUsed ? RecordThrottledMove(shard) : null;
    }

    /// <summary>Whether a silent worker has only lost contact with the driver, and still serves its shards.</summary>
    public bool IsCutOff(ulong workerId) => isCutOff.IsTrueFor(workerId);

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
    public Wait? AddReplicaOrWait(
        Shard shard,
        MoveKind kind,
        ulong sourceId,
        CodedMessage reason,
        (int InZone, int InRack)? neighbourLimit = null)
    {
        if (FindWaitForSource(shard, kind, sourceId) is { } wait)
        {
            return wait;
        }

        var choice = new TargetChoice(this, shard, kind, sourceId, neighbourLimit);
        if (choice.Choose() is { } target)
        {
            Add(shard, kind, sourceId, target, reason);
            return null;
        }

        if (choice.IsThrottled)
        {
            if (Snapshot.FeatureLevel >= FeatureLevels.RepairsFirst)
            {
                busyTargetCount++;
            }

            return RecordThrottledMove(shard);
        }

        // This worker could be the target if it had not just changed its location or size.
        if (choice.ChangedWorkerId is { } changedWorkerId)
        {
            return new Wait(WaitReason.WorkerChanged, shard, changedWorkerId);
        }

        return new Wait(WaitReason.NoTarget, shard, sourceId, kind) { NeighbourLimit = neighbourLimit };
    }

    /// <summary>Plans to remove a replica without adding another.</summary>
    /// <returns>Why no move was planned; null if one was.</returns>
    public Wait? RemoveReplicaOrWait(Shard shard, MoveKind kind, ulong sourceId, CodedMessage reason)
    {
        var wait = FindWaitForSource(shard, kind, sourceId);
        if (wait is null)
        {
            RecordMove(shard, kind, sourceId, targetId: 0, reason);
        }

        return wait;
    }

    /// <summary>Plans a move to a target that was already chosen. Adds the target's load to the reason text.</summary>
    public void Add(Shard shard, MoveKind kind, ulong sourceId, Candidate target, CodedMessage reason)
    {
        var fullReason = MessageCode.PlanTarget.With(reason, target.Id, target.Load, GetPool(shard).Count);
        AddWithFullReason(shard, kind, sourceId, target, fullReason);
    }

    /// <summary>Plans a move to a target that was already chosen. Adds nothing to the reason text.</summary>
    public void AddWithFullReason(Shard shard, MoveKind kind, ulong sourceId, Candidate target, CodedMessage reason)
    {
        RecordMove(shard, kind, sourceId, target.Id, reason);
        foreach (var (_, pool) in pools)
        {
            pool.MoveReplica(sourceId, target.Id);
        }
    }

    /// <summary>
    /// Decides whether a worker may get a replica of the shard. The worker must already be eligible, because only
    /// <see cref="DeciderChain.ShardDeciders"/> are asked.
    /// </summary>
    public Verdict Evaluate(Worker worker, Shard shard, MoveKind kind, ulong sourceId) =>
        DeciderChain.EvaluateShard(new PlacementRequest(Context, worker, shard, kind, sourceId));

    /// <summary>Whether a concurrency limit forbids a move. Without a target, the limits on targets are skipped.</summary>
    public bool IsMoveThrottled(Shard shard, MoveKind kind, ulong sourceId, Worker? target = null) =>
        Context.EnforcesMoveLimits
        && Context.InFlight.FindReachedLimit(kind, shard.LeaderId, sourceId, target) is not null;

    /// <summary>
    /// Whether two workers may exchange replicas. The caller has checked each of the two moves on its own. This method
    /// checks that the concurrency limits allow both at once.
    /// </summary>
    public bool HasRoomForSwap(Shard firstShard, Shard secondShard, Worker firstWorker, Worker secondWorker)
    {
        if (!Context.EnforcesMoveLimits)
        {
            return true;
        }

        var moves = Context.InFlight;
        var settings = Snapshot.Settings;
        var hasRoom = moves.Total + MovesPerSwap <= settings.MaxMoves
            && CanTakePartInSwap(firstWorker)
            && CanTakePartInSwap(secondWorker);
        if (!hasRoom)
        {
            return false;
        }

        var haveSameLeader = firstShard.LeaderId == secondShard.LeaderId;
        return !haveSameLeader
            || moves.CountForLeader(firstShard.LeaderId) + MovesPerSwap <= settings.MaxMovesPerLeader;
    }

    // The worker's zone needs room for both moves, even if it receives only one of them.
    private bool CanTakePartInSwap(Worker worker) =>
        Context.InFlight.CountForWorker(worker.Id) + MovesPerSwap <= Snapshot.Settings.MaxMovesPerWorker
        && Context.InFlight.CountIntoZone(worker.Location) + MovesPerSwap <= Snapshot.Settings.MaxMovesPerZone;

    private bool IsSilentButSeenAsLeader(ulong workerId) => MoveObstacle.FindLivenessWitness(Snapshot, workerId) != 0;

    private bool WouldNewReplicaBeComplete(ulong shardId) =>
        Snapshot.FindShard(shardId) is { } shard && !CopyRule.NewReplicaMayBeEmpty(Snapshot, shard);

    private static bool WasPlacedByHand(Shard shard, ulong workerId) => shard.PlacedByHand?.Contains(workerId) == true;

    private Wait? FindWaitForSource(Shard shard, MoveKind kind, ulong sourceId)
    {
        // The source replica must stay if its replacement might be empty.
        if (!CopyRule.MayReplace(Snapshot, shard, kind, sourceId, target: null))
        {
            return new Wait(WaitReason.CopyKept, shard, sourceId, kind);
        }

        // A recent change of a worker's location or size may be a mistake, so the moves that it causes wait.
        if (FindRecentlyChangedWorker(shard, kind, sourceId) is { } changedId)
        {
            return new Wait(WaitReason.WorkerChanged, shard, changedId);
        }

        return IsMoveThrottled(shard, kind, sourceId) ? RecordThrottledMove(shard) : null;
    }

    private ulong? FindRecentlyChangedWorker(Shard shard, MoveKind kind, ulong sourceId)
    {
        foreach (var id in shard.Replicas)
        {
            var mayHaveCausedMove = kind switch
            {
                MoveKind.Rule => id == sourceId,
                MoveKind.Rebalance => true, // The spread over zones and racks depends on all replicas.
                _ => false,
            };
            if (mayHaveCausedMove && WorkerChange.HoldsMoves(Snapshot, Snapshot.Workers[id]))
            {
                return id;
            }
        }

        return null;
    }

    private CandidatePool GetOrCreatePool(MatchingWorkers workers)
    {
        foreach (var cached in pools)
        {
            if (cached.Workers == workers)
            {
                return cached.Pool;
            }
        }

        var pool = new CandidatePool(
            workers.EligibleWorkers,
            Context.InFlight.GetProjectedReplicaCount,
            Context.GetCapacity,
            Context.State.FeatureLevel);
        pools.Add((workers, pool));
        return pool;
    }

    private Wait RecordThrottledMove(Shard shard)
    {
        ThrottledMoveCount++;
        return new Wait(WaitReason.Limit, shard);
    }

    private void RecordMove(Shard shard, MoveKind kind, ulong sourceId, ulong targetId, CodedMessage reason)
    {
        var storedReason = reason.ToFeatureLevel(Snapshot.FeatureLevel);
        Moves.Add(new MoveStart(shard.Id, kind, sourceId, targetId, shard.Epoch, storedReason));
        plannedShardIds.Add(shard.Id);
        Context.InFlight.Add(shard, kind, sourceId, targetId);
        Budget.CountMove();
        if (SpreadsCollections)
        {
            Health.GetSpread(shard.Collection).AddMove(sourceId, targetId);
        }
    }
}
