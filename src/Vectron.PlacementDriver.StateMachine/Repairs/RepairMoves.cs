using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Repairs;

/// <summary>
/// Decides whether a move may replace a damaged copy. With a spare worker, it is an ordinary move. Without one, it only
/// removes (<see cref="RemovalFirst"/>). Both need a <see cref="RepairConsent"/> and sound
/// <see cref="RemainingCopies"/>, at the start and again at the removal.
/// </summary>
internal static class RepairMoves
{
    /// <summary>Whether the shard's move is to replace or remove a damaged copy.</summary>
    public static bool IsUnderWay(Shard shard) => shard.Move is { Kind: MoveKind.CopyRepair, IsRollBack: false };

    /// <summary>Whether a move removes a damaged copy without adding a replica.</summary>
    internal static bool OnlyRemoves(ShardMove? move) =>
        move is { Kind: MoveKind.CopyRepair, IsRollBack: false, HasTarget: false };

    /// <summary>Whether no ordinary move can replace the copy: no worker is spare, or the copy must lead.</summary>
    internal static bool MustRemoveFirst(PlacementContext context, Replica damaged)
    {
        var mustKeepLead = damaged.Shard.LeaderId == damaged.WorkerId && !CanHandOver(damaged);
        var shard = WithSoundLeader(damaged);
        if (damaged.State.FeatureLevel >= Level14.KeptDisputes && CopyDamage.IsDisputed(damaged))
        {
            // No move may begin before the loss is accepted, but the question is how the repair goes after that.
            shard = shard with { Repair = new(damaged.WorkerId) { RequestEpoch = shard.Epoch, AcceptsLoss = true } };
        }

        return mustKeepLead || !HasTarget(context, shard, MoveKind.CopyRepair, damaged.WorkerId);
    }

    /// <summary>Explains why the repair's move may not start; null if it may. The deciders check its target.</summary>
    internal static CodedMessage? FindObstacleToStart(PlacementContext context, Replica damaged, bool hasTarget)
    {
        var (state, shard) = (damaged.State, damaged.Shard);
        var obstacle = RepairConsent.FindObstacle(damaged)
            ?? RemainingCopies.FindObstacle(damaged)
            ?? (damaged.IsLive ? null : MessageCode.RepairAwaitsMember.With(damaged.WorkerId, shard.Id));
        if (obstacle is not null)
        {
            return obstacle;
        }

        if (shard.LeaderId == damaged.WorkerId && (hasTarget || CanHandOver(damaged)))
        {
            return MessageCode.RepairAwaitsHandOver.With(damaged.WorkerId, shard.Id);
        }

        return hasTarget
            ? MoveStartRule.ExplainIfNotIntact(state, shard) ?? RemainingCopies.FindNeedForScrub(state, shard)
            : RemovalFirst.FindObstacle(context, damaged);
    }

    /// <summary>Explains why a repair's copy may not leave; null if it may, or if no repair is to remove it.</summary>
    internal static CodedMessage? FindObstacleToRemoval(in Replica replica, Replacement replacement)
    {
        var shard = replica.Shard;
        if (shard.Repair?.WorkerId != replica.WorkerId || IsReplacedAsDead(replica))
        {
            return null;
        }

        // A repair that ends early can leave its new replica behind. A trim must not finish it without these checks.
        var mayBeTrimmed = shard.Replicas.Length > shard.ReplicationFactor && replacement != Replacement.Proven;
        var isOrdinaryRemoval = !OnlyRemoves(shard.Move) && !CopyDamage.IsDamaged(replica);
        if (isOrdinaryRemoval || (!IsUnderWay(shard) && !mayBeTrimmed))
        {
            return null;
        }

        var obstacle = RepairConsent.FindObstacle(replica) ?? RemainingCopies.FindObstacle(replica);
        return obstacle is null && OnlyRemoves(shard.Move)
            ? RemovalFirst.FindObstacle(new PlacementContext(replica.State, enforcesMoveLimits: false), replica)
            : obstacle;
    }

    /// <summary>Whether a worker would be the target of a move, now or once the limits on moves allow it.</summary>
    internal static bool HasTarget(PlacementContext context, Shard shard, MoveKind kind, ulong sourceId) =>
        context.GetMatchingWorkers(shard).EligibleWorkers.Any(worker =>
            DeciderChain.EvaluateShard(new PlacementRequest(context, worker, shard, kind, sourceId)) != Verdict.No);

    /// <summary>Returns the shard as if a damaged leader had handed over.</summary>
    internal static Shard WithSoundLeader(Replica damaged) => damaged.Shard.LeaderId == damaged.WorkerId
        ? damaged.Shard with { LeaderId = damaged.Shard.Replicas.FirstOrDefault(id => id != damaged.WorkerId) }
        : damaged.Shard;

    // A dead replica is replaced like any other, but no sooner than without a repair, and only with a successor.
    private static bool IsReplacedAsDead(in Replica replica) =>
        replica.IsDead
        && !OnlyRemoves(replica.Shard.Move)
        && GracePeriod.FindEndUnixMs(replica.State, replica.Shard, replica.WorkerId) == 0;

    private static bool CanHandOver(in Replica leader) =>
        leader.Worker?.Capabilities.Contains(WorkerCapability.LeaderTransfer) == true
        && leader.State.Pauses.All(pause => pause.Kind != SchedulingKind.LeaderBalance);
}
