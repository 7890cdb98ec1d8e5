using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>
/// Starts planned moves. Each move is checked again against the current state, and skipped if it is no longer allowed.
/// The command returns the number of moves started.
/// </summary>
/// <remarks>
/// Rejected with <see cref="RejectionReason.FailedPrecondition"/> while the cluster is frozen. Rejected with
/// <see cref="RejectionReason.Outdated"/> if all moves are skipped and <see cref="EndsNewcomerWait"/> is not set.
/// </remarks>
/// <param name="Moves">The requested moves, the most urgent first.</param>
public sealed record StartMoves(ImmutableArray<MoveStart> Moves) : Command
{
    private const int MaxReasonBytes = 1_000;

    /// <summary>
    /// True if an operator asked for balancing; otherwise null. Automatic balancing may wait before it uses a worker
    /// that has just joined (<see cref="NewWorkerWait"/>). The operator's request ends that wait.
    /// </summary>
    /// <remarks>Null stands for false, because a null is left out of the log entry.</remarks>
    public bool? EndsNewcomerWait { get; init; }

    /// <inheritdoc/>
    public override string? Validate()
    {
        if (Moves.IsDefault || Moves.Contains(null!))
        {
            return "the list of moves is missing or holds a null";
        }

        foreach (var move in Moves)
        {
            var isValid = Enum.IsDefined(move.Kind) && move.Reason.Validate("move reason", MaxReasonBytes) is null;
            if (!isValid)
            {
                return InvariantText.Of(
                    $"move of shard {move.ShardId}: its kind must be a known one and its reason text of at most {MaxReasonBytes} bytes");
            }
        }

        return null;
    }

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel()
    {
        if (!Moves.IsDefault && Moves.Any(start => start is { Kind: MoveKind.CopyRepair }))
        {
            return Level13.CopyRepairs;
        }

        if (!Moves.IsDefault && Moves.Any(start => start is { Cause: not null }))
        {
            return Level13.DecidingFields;
        }

        if (EndsNewcomerWait is not null)
        {
            return Level4.PatientPlanning;
        }

        var hasCodedReason = !Moves.IsDefault && Moves.Any(start => start is { Reason.Code: not null });
        return hasCodedReason ? Level2.CodedMessages : FeatureLevels.First;
    }

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.Freeze is { } freeze)
        {
            return freeze.Reject(MessageCode.NothingMoved.With());
        }

        ulong startedCount = 0;
        CodedMessage? firstRefusal = null;
        var context = new PlacementContext(draft);
        foreach (var start in Moves)
        {
            if (FindRefusal(draft, context, start) is { } reason)
            {
                firstRefusal ??= reason;
                continue;
            }

            var shard = draft.FindShard(start.ShardId)!;
            MoveSteps.Begin(draft, shard, start);
            context.InFlight.Add(shard, start.Kind, start.SourceId, start.TargetId);
            startedCount++;
        }

        if (EndsNewcomerWait == true)
        {
            // The wait must end even if no move has started, so the command is accepted in any case.
            NewWorkerWait.End(draft);
            return CommandOutcome.Accepted(startedCount);
        }

        if (startedCount == 0 && firstRefusal is not null)
        {
            return CommandOutcome.Rejected(RejectionReason.Outdated, firstRefusal);
        }

        return CommandOutcome.Accepted(startedCount);
    }

    /// <summary>Explains why a move may not start now; null when it may.</summary>
    internal static CodedMessage? FindRefusal(PlacementDraft draft, PlacementContext context, MoveStart start)
    {
        if (draft.FindShard(start.ShardId) is not { } shard)
        {
            return MessageCode.ShardGone.With(start.ShardId);
        }

        if ((FindShardRefusal(draft, shard, start) ?? FindRepairRefusal(context, shard, start)) is { } refusal)
        {
            return refusal;
        }

        // A move without a target (id 0) only removes a replica.
        return start.TargetId == 0
            ? FindRemovalRefusal(context, shard, start)
            : FindTargetRefusal(draft, context, shard, start);
    }

    private static CodedMessage? FindShardRefusal(PlacementDraft draft, Shard shard, MoveStart start)
    {
        if (shard.Epoch != start.Epoch)
        {
            return MessageCode.PlanOutdated.With(shard.Id, shard.Epoch, start.Epoch);
        }

        if (MoveStartRule.FindObstacle(draft, shard) is { } obstacle)
        {
            return obstacle;
        }

        var hasSource = start.SourceId != 0;
        var hasTarget = start.TargetId != 0;
        if (!hasSource && !hasTarget)
        {
            return MessageCode.MoveWithoutWorkers.With(shard.Id);
        }

        if (hasSource && !shard.Replicas.Contains(start.SourceId))
        {
            return MessageCode.NoReplicaToMove.With(start.SourceId, shard.Id);
        }

        return Learners.FindObstacleToStart(draft, shard, start.SourceId, hasTarget)
            ?? LeaderIndexRule.FindObstacle(draft, shard, hasTarget);
    }

    private static CodedMessage? FindRepairRefusal(PlacementContext context, Shard shard, MoveStart start)
    {
        if (start.Kind != MoveKind.CopyRepair)
        {
            return null;
        }

        if (start.SourceId == 0 || start.SourceId != RepairConsent.FindDamagedId(shard))
        {
            return MessageCode.RepairOfSoundCopy.With(start.SourceId, shard.Id);
        }

        var damaged = context.State.GetReplica(shard, start.SourceId);
        return RepairMoves.FindObstacleToStart(context, damaged, hasTarget: start.TargetId != 0);
    }

    // The deciders need a target. So for a removal, the limits on moves and the safety of copies are checked here.
    private static CodedMessage? FindRemovalRefusal(PlacementContext context, Shard shard, MoveStart start)
    {
        if (context.InFlight.Slots.FindLimitOnRemoval(start.Kind, shard.LeaderId, start.SourceId) is { } limit)
        {
            return limit;
        }

        if (start.Kind == MoveKind.CopyRepair)
        {
            return RemovalFirst.FindReachedLimit(shard, context.InFlight.WeakenedShards);
        }

        return context.State.CopyRules.MayReplace(context.State, shard, start.Kind, start.SourceId, target: null)
            ? null
            : context.State.CopyRules.ExplainWhyKept(context.State, shard, start.SourceId);
    }

    private static CodedMessage? FindTargetRefusal(
        PlacementDraft draft, PlacementContext context, Shard shard, MoveStart start)
    {
        if (draft.FindWorker(start.TargetId) is not { } target)
        {
            return MessageCode.WorkerGone.With(start.TargetId);
        }

        var request = new PlacementRequest(context, target, shard, start.Kind, start.SourceId);
        return DeciderChain.FindObjectingDecider(request)?.Explain(request);
    }
}
