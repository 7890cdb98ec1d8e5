using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Pools;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>
/// Collects the moves of one plan, and tracks their effect on the workers' replica counts. The other parts of this
/// class tell whether a shard may move (<c>Shards</c>) or why it must wait (<c>Waits</c>), apply the limits on
/// concurrent moves (<c>Limits</c>), narrow the plan (<c>Scope</c>), and decide when planning stops (<c>Budget</c>).
/// </summary>
/// <remarks>
/// A checker asks for a move with <see cref="AddReplicaOrWait"/> or <see cref="RemoveReplicaOrWait"/>. Either the move
/// is added to <see cref="Moves"/>, or the checker gets a <see cref="Wait"/> that says why not.
/// </remarks>
internal sealed partial class MovePlanning
{
    private readonly TargetPools pools;
    private readonly SortedSet<ulong> plannedShardIds = [];
    private readonly CachedPredicate isCutOff;
    private readonly CachedPredicate canCopySafely;

    public MovePlanning(
        PlacementSnapshot snapshot, bool enforcesMoveLimits, CancellationToken cancellationToken = default)
    {
        Snapshot = snapshot;
        Context = new PlacementContext(snapshot, enforcesMoveLimits, reservesRepairSlots: true);
        Budget = new PlanBudget(cancellationToken);
        Health = new HealthContext(snapshot, Context);
        Targets = new TargetSearch(this);
        pools = new TargetPools(Context);
        isCutOff = new(ComputeIsCutOff);
        canCopySafely = new(ComputeCanCopySafely);
    }

    public PlacementSnapshot Snapshot { get; }

    public PlacementContext Context { get; }

    public HealthContext Health { get; }

    public TargetSearch Targets { get; }

    /// <summary>Whether the plan ignores the limits on concurrent moves, to list all moves that are needed.</summary>
    public bool IsForecast => !Context.EnforcesMoveLimits;

    /// <summary>The moves planned so far, most urgent first.</summary>
    public List<MoveStart> Moves { get; } = [];

    /// <summary>The workers of a pool that may get replicas. Their loads follow each move that goes to one.</summary>
    public CandidatePool GetCandidates(Pool pool) => pools.Get(Context.GetMatchingWorkers(pool.Rules));

    /// <summary>The possible targets for a shard, narrowed by its rules.</summary>
    public CandidatePool GetPool(Shard shard) => pools.Get(Context.GetMatchingWorkers(shard));

    /// <summary>Plans a replica for a shard on the best worker that every decider allows.</summary>
    /// <param name="shard">A shard for which <see cref="CanPlanMove"/> is true.</param>
    /// <param name="kind">The kind of move.</param>
    /// <param name="sourceId">The worker whose replica is replaced; 0 for none.</param>
    /// <param name="reason">Why the move is needed. This method appends why it chose the target.</param>
    /// <param name="neighbourLimit">
    /// The target must have fewer neighbours than this; null for no limit.
    /// </param>
    /// <param name="cause">The cause whose end makes the move obsolete; null for none.</param>
    /// <returns>Why no move was planned; null if one was.</returns>
    public Wait? AddReplicaOrWait(
        Shard shard,
        MoveKind kind,
        ulong sourceId,
        CodedMessage reason,
        Neighbours? neighbourLimit = null,
        MoveCause? cause = null)
    {
        if (FindWaitToStart(shard, kind, sourceId, hasTarget: true) is { } wait)
        {
            return wait;
        }

        if (IsAtAnyMoveLimit(shard, kind, sourceId))
        {
            return RecordWaitForLimit(shard);
        }

        var choice = new TargetChoice(this, shard, kind, sourceId, neighbourLimit);
        var result = choice.Choose();
        if (result.Move is { } move)
        {
            AddMove(shard, kind, sourceId, move.Target, reason);
            Moves[^1] = Moves[^1] with { Cause = cause };
            return null;
        }

        if (result.IsThrottled)
        {
            RecordBusyTarget();
            return RecordWaitForLimit(shard);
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
        if (FindWaitToStart(shard, kind, sourceId, hasTarget: false) is { } wait)
        {
            return wait;
        }

        if (IsAtRemovalLimit(shard, kind, sourceId))
        {
            return RecordWaitForLimit(shard);
        }

        RecordMove(shard, kind, sourceId, targetId: 0, reason);
        return null;
    }

    /// <summary>Plans a move to a target that was already chosen. Adds the target's load to the reason text.</summary>
    public void AddMove(Shard shard, MoveKind kind, ulong sourceId, Candidate target, CodedMessage reason)
    {
        var fullReason = MessageCode.PlanTarget.With(reason, target.Id, target.ReplicaCount, GetPool(shard).Count);
        AddMoveWithFullReason(shard, kind, sourceId, target, fullReason);
    }

    /// <summary>Plans a move to a target that was already chosen. Adds nothing to the reason text.</summary>
    public void AddMoveWithFullReason(Shard shard, MoveKind kind, ulong sourceId, Candidate target, CodedMessage reason)
    {
        RecordMove(shard, kind, sourceId, target.Id, reason);
        pools.AddMove(sourceId, target.Id);
    }

    /// <summary>
    /// Decides whether a worker may get a replica of the shard. The worker must already be eligible, because only
    /// <see cref="DeciderChain.ShardDeciders"/> are asked.
    /// </summary>
    public Verdict Evaluate(Worker worker, Shard shard, MoveKind kind, ulong sourceId) =>
        DeciderChain.EvaluateShard(new PlacementRequest(Context, worker, shard, kind, sourceId));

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
