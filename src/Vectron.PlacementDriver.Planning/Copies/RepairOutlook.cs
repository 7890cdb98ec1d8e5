using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Repairs;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Planning.Copies;

/// <summary>Says what becomes of damaged copies: whether the driver repairs them, or why it does not.</summary>
public sealed class RepairOutlook
{
    private readonly PlacementSnapshot snapshot;
    private readonly PlacementContext context;

    /// <summary>Prepares the answers for one state.</summary>
    public RepairOutlook(PlacementSnapshot snapshot)
        : this(snapshot, new PlacementContext(snapshot, enforcesMoveLimits: false))
    {
    }

    internal RepairOutlook(PlacementSnapshot snapshot, PlacementContext context) =>
        (this.snapshot, this.context) = (snapshot, context);

    /// <summary>Where a shard's repair stands, and a sentence or two about that.</summary>
    public (RepairState State, string Text) Describe(Shard shard)
    {
        if (FindDamaged(snapshot, shard) is not { } damaged)
        {
            return DescribeEndOfRepair(shard);
        }

        if (FindNeedForOperator(shard) is { } need)
        {
            return (RepairState.NeedsOperator, Wording.ToSentence(need.Reason));
        }

        var state = AwaitsScrub(snapshot, shard) ? RepairState.AwaitsScrub : RepairState.UnderWay;
        var progress = $"The driver replaces the copy of shard {shard.Id} on worker {damaged.WorkerId}.";
        return (state, $"{progress} {DescribeWait(damaged)}".TrimEnd());
    }

    /// <summary>Says how a requested repair would replace a copy, or why it would be refused.</summary>
    public (bool RemovesFirst, string? Refusal) Preview(Replica copy)
    {
        var removesFirst = RepairMoves.IsUnderWay(copy.Shard)
            ? RepairMoves.OnlyRemoves(copy.Shard.Move)
            : RepairMoves.MustRemoveFirst(context, copy);
        return (removesFirst, RequestRepairs.FindRefusal(context, copy)?.ToString());
    }

    /// <summary>The copy that a repair of the shard replaces, or would replace; null for none.</summary>
    internal static Replica? FindDamaged(IPlacementState state, Shard shard) =>
        CopyDamage.MayNeedRepair(shard) && RepairConsent.FindDamagedId(shard) is not 0 and var id
            ? state.GetReplica(shard, id)
            : null;

    /// <summary>Whether only a scrub is known to keep a repair from starting, or from removing its copy.</summary>
    internal static bool AwaitsScrub(IPlacementState state, Shard shard)
    {
        if (FindDamaged(state, shard) is not { } damaged || RepairConsent.FindObstacle(damaged) is not null)
        {
            return false;
        }

        var needsFreshScrub = shard.Move is null || RepairMoves.OnlyRemoves(shard.Move);
        return RemainingCopies.FindObstacle(damaged) switch
        {
            null => needsFreshScrub && RemainingCopies.FindNeedForScrub(state, shard) is not null,
            { Code: MessageCode.RepairAwaitsProof } => true,
            _ => false,
        };
    }

    /// <summary>Whether the shard has a damaged copy that the driver will replace without further help.</summary>
    internal bool IsRepairDue(Shard shard)
    {
        if (FindDamaged(snapshot, shard) is null)
        {
            return false;
        }

        // The planner asks this every second, and a whole worker's copies may be waiting for an operator.
        var mayBeDue = shard.Repair is not null || context.GetMatchingWorkers(shard).HasSpareWorker(shard);
        return mayBeDue && FindNeedForOperator(shard) is null;
    }

    /// <summary>Explains why a shard's damaged copy stays until an operator acts; null if it does not.</summary>
    internal RepairNeed? FindNeedForOperator(Shard shard)
    {
        // A repair whose copy has become sound ends as an ordinary move.
        if (FindDamaged(snapshot, shard) is not { } damaged || !CopyDamage.IsDamaged(damaged))
        {
            return null;
        }

        // A dead copy that is given up is replaced like any other.
        if (damaged.IsDead && !RepairConsent.IsRequested(shard) && RepairConsent.AcceptsLoss(shard, damaged.WorkerId))
        {
            return null;
        }

        if (RemainingCopies.FindLastingObstacle(damaged) is { } obstacle)
        {
            return new(obstacle, IsMetByRequest: false);
        }

        if (RepairConsent.FindObstacle(damaged) is { } missingConsent)
        {
            return new(missingConsent, IsMetByRequest: true);
        }

        // The mark keeps a dead replica from being replaced, and that replica keeps the mark from being repaired.
        var others = RemainingCopies.List(damaged);
        if (RemainingCopies.FindFirst(others, MessageCode.RepairAwaitsMember, IsKeptAndDead) is { } needsWorker)
        {
            return new(needsWorker, IsMetByRequest: false);
        }

        if (shard.IsMoving || !RepairMoves.MustRemoveFirst(context, damaged))
        {
            return null;
        }

        // A silent worker is no possible target now, but may be one again.
        var areAllLive = snapshot.CountLiveReplicas(shard) == shard.Replicas.Length;
        if (areAllLive && RemovalFirst.FindLastingObstacle(context, damaged) is { } lastingObstacle)
        {
            return new(lastingObstacle, IsMetByRequest: false);
        }

        var needsSpare = MessageCode.RepairNeedsSpare.With(damaged.WorkerId, shard.Id, shard.Collection);
        return RepairConsent.IsRequested(shard) ? null : new(needsSpare, IsMetByRequest: true);
    }

    private static bool IsKeptAndDead(Replica replica) =>
        replica.IsDead && replica.State.CopyRules.IsKeptWhileSilent(replica.State, replica.Shard, replica.WorkerId);

    // The damaged copy is no longer a replica, but its successor may be yet to come.
    private (RepairState State, string Text) DescribeEndOfRepair(Shard shard)
    {
        if (shard.Retiring || (!RepairMoves.IsUnderWay(shard) && !RemovalFirst.AwaitsFillUp(snapshot, shard)))
        {
            return (RepairState.None, "");
        }

        var progress = $"The damaged copy of shard {shard.Id} is removed.";
        if (OperatorObstacle.Find(snapshot, shard) is { } obstacle)
        {
            return (RepairState.NeedsOperator, $"{progress} {obstacle}");
        }

        var wait = DescribeMove(shard)
            ?? WaitExplainer.DescribeFreezeOrPause(snapshot, SchedulingKind.Repair)
            ?? DescribeWaitForFillUp(shard);
        return (RepairState.UnderWay, $"{progress} {wait}".TrimEnd());
    }

    private string? DescribeWaitForFillUp(Shard shard) => ShardOutlook
        .FindWaits(new MovePlanning(snapshot, enforcesMoveLimits: false), shard)
        .Select(wait => WaitExplainer.Explain(snapshot, wait).Text)
        .FirstOrDefault();

    private string? DescribeWait(Replica damaged)
    {
        var wait = DescribeMove(damaged.Shard)
            ?? WaitExplainer.DescribeFreezeOrPause(snapshot, SchedulingKind.CopyRepair);
        if (wait is not null)
        {
            return wait;
        }

        var hasTarget = !RepairMoves.MustRemoveFirst(context, damaged);
        return RepairMoves.FindObstacleToStart(context, damaged, hasTarget) is { } obstacle
            ? Wording.ToSentence(obstacle)
            : null;
    }

    private string? DescribeMove(Shard shard) => shard.Move is { } move
        ? $"A {MoveName.Of(shard.Id, move)} is waiting: {MoveProgress.DescribeWait(snapshot, shard)}."
        : null;
}
