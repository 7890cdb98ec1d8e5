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
/// Collects the moves of one plan, and tracks their effect on the workers' replica counts. The limits on a plan's size
/// are in <c>MovePlanning.Limits.cs</c>.
/// </summary>
/// <remarks>
/// A checker asks for a move with <see cref="AddReplicaOrWait"/> or <see cref="RemoveReplicaOrWait"/>. Either the move
/// is added to <see cref="Moves"/>, or the checker gets a <see cref="Wait"/> that says why not.
/// </remarks>
internal sealed partial class MovePlanning
{
    // One pool of possible targets for each set of placement rules. A worker can be in several pools.
    private readonly List<(MatchingWorkers Workers, CandidatePool Pool)> pools = [];
    private readonly SortedSet<ulong> plannedShardIds = [];
    private readonly CachedPredicate isCutOff;
    private readonly CachedPredicate canCopySafely;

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

    /// <summary>The only shards whose violations are fixed; null for all shards.</summary>
    public ImmutableSortedSet<ulong>? Scope { get; init; }

    /// <summary>
    /// Whether targets are also chosen by their share of the collection. A plan for a few shards of a large cluster skips
    /// that, because counting the collections would be most of its cost.
    /// </summary>
    public bool SpreadsCollections => Scope is null && Snapshot.FeatureLevel >= FeatureLevels.CollectionSpread;

    /// <summary>The moves planned so far, most urgent first.</summary>
    public List<MoveStart> Moves { get; } = [];

    /// <summary>All workers that may get replicas, regardless of any collection's placement rules.</summary>
    public CandidatePool Pool => GetOrCreatePool(Context.GetMatchingWorkers(CollectionPlacement.Anywhere));

    /// <summary>The possible targets for a shard. Earlier feature levels do not narrow them by its rules.</summary>
    public CandidatePool GetPool(Shard shard) => Snapshot.FeatureLevel >= FeatureLevels.CollectionSpread
        ? GetOrCreatePool(Context.GetMatchingWorkers(shard))
        : Pool;

    /// <summary>
    /// Whether automatic balancing may make a move. It must not move a replica that an operator placed. Nor may it use
    /// the shard's last spare worker if that worker has just joined, because a coming drain may need it as its target.
    /// </summary>
    public bool MayBalance(Shard shard, ulong sourceId, Worker target) =>
        !WasPlacedByHand(shard, sourceId)
        && !NewcomerWait.DelaysMove(Snapshot, Context.GetMatchingWorkers(shard), shard, target);

    /// <summary>Whether this plan has a move for a shard.</summary>
    public bool IsPlanned(Shard shard) => plannedShardIds.Contains(shard.Id);

    /// <summary>Whether a shard has a move in this plan or in progress. Another move must wait for it.</summary>
    public bool HasPendingMove(Shard shard) => IsPlanned(shard) || shard.IsMoving;

    /// <summary>Whether a shard has neither a pending move nor another obstacle, such as a reshape.</summary>
    public bool CanPlanMove(Shard shard) => !IsPlanned(shard) && MoveStartRule.FindObstacle(Snapshot, shard) is null;

    /// <summary>Whether a new replica of a shard would be complete.</summary>
    public bool CanCopySafely(ulong shardId) => canCopySafely.IsTrueFor(shardId);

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

    /// <summary>
    /// Returns why an optional move must wait; null if it may start. Such a move only places an intact shard better.
    /// </summary>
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

        return IsOptionalMoveLimitReached ? RecordThrottledMove(shard) : null;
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
            RecordBusyTarget();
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
