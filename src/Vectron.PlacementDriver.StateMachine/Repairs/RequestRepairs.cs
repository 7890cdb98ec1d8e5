using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Validation;

namespace Vectron.PlacementDriver.StateMachine.Repairs;

/// <summary>
/// Records that an operator wants damaged copies replaced. The planner starts the moves as the limits allow. Skips the
/// copies that cannot be repaired, and returns the number of the others. An operator can also just accept the loss of
/// a copy, which needs neither a scrub nor a way to repair it.
/// </summary>
/// <remarks>
/// Rejected with <see cref="RejectionReason.FailedPrecondition"/> if all copies are skipped, or the cluster is frozen.
/// </remarks>
/// <param name="Copies">At most one copy of each shard.</param>
public sealed record RequestRepairs(ImmutableArray<CopyToRepair> Copies) : Command
{
    /// <summary>The most copies in one command. Each takes a search for a target on every node.</summary>
    public const int MaxCopies = 1_000;

    /// <inheritdoc/>
    public override string? Validate()
    {
        if (Copies.IsDefaultOrEmpty || Copies.Length > MaxCopies)
        {
            return InvariantText.Of($"copies must have 1 to {MaxCopies} entries");
        }

        if (Copies.Any(copy => copy.AtRiskPerMille is < 0 or > 1_000))
        {
            return "at_risk_per_mille must be from 0 to 1000";
        }

        if (Copies.Any(copy => copy is { OnlyAcceptsLoss: false } or { OnlyAcceptsLoss: true, AcceptsLoss: false }))
        {
            return "only_accept_loss needs accept_loss";
        }

        var hasRepeatedShard = Copies.DistinctBy(copy => copy.ShardId).Count() < Copies.Length;
        return hasRepeatedShard ? "copies must not name a shard twice" : null;
    }

    /// <inheritdoc/>
    public override int GetRequiredFeatureLevel() =>
        !Copies.IsDefault && Copies.Any(copy => copy.OnlyAcceptsLoss is not null)
            ? Level14.KeptDisputes
            : Level13.CopyRepairs;

    /// <inheritdoc/>
    public override int EstimateBytes()
    {
        const int BytesPerCopy = 160;
        return base.EstimateBytes() + (BytesPerCopy * Copies.Length);
    }

    /// <summary>Explains why no repair could replace a copy, even if it is damaged; null if one could.</summary>
    internal static CodedMessage? FindRefusal(PlacementContext context, Replica copy)
    {
        var (state, shard) = (copy.State, copy.Shard);
        if (state.FeatureLevel < Level13.CopyRepairs)
        {
            return MessageCode.RepairNeedsLevel.With(Level13.CopyRepairs);
        }

        // A request can follow a repair that has begun unasked, and has since come to need one.
        if (RepairMoves.IsUnderWay(shard) && shard.Move!.SourceId == copy.WorkerId)
        {
            return RemainingCopies.FindLastingObstacle(copy);
        }

        return RemainingCopies.FindLastingObstacle(copy)
            ?? (shard.IsMoving ? MessageCode.RepairAwaitsMove.With(shard.Id) : MoveStartRule.FindObstacle(state, shard))
            ?? RemainingCopies.FindObstacle(copy)
            ?? (RepairMoves.MustRemoveFirst(context, copy) ? RemovalFirst.FindLastingObstacle(context, copy) : null);
    }

    internal override CommandOutcome Apply(PlacementDraft draft)
    {
        if (draft.Freeze is { } freeze)
        {
            return freeze.Reject(MessageCode.NothingMoved.With());
        }

        ulong acceptedCount = 0;
        CodedMessage? firstRefusal = null;
        var context = new PlacementContext(draft, enforcesMoveLimits: false);
        foreach (var copy in Copies)
        {
            if (FindRefusal(context, copy) is { } refusal)
            {
                firstRefusal ??= refusal;
                continue;
            }

            Record(draft, draft.FindShard(copy.ShardId)!, copy);
            acceptedCount++;
        }

        return acceptedCount == 0
            ? CommandOutcome.Rejected(RejectionReason.FailedPrecondition, firstRefusal!)
            : CommandOutcome.Accepted(acceptedCount);
    }

    private static CodedMessage? FindRefusal(PlacementContext context, CopyToRepair copy)
    {
        if (context.State.FindShard(copy.ShardId) is not { } shard)
        {
            return MessageCode.ShardNotFound.With(copy.ShardId);
        }

        if (!shard.Replicas.Contains(copy.WorkerId))
        {
            return MessageCode.NoReplicaToMove.With(copy.WorkerId, shard.Id);
        }

        // A replica becomes a member at a later epoch than the one in its node id.
        var isNewerReplica = shard.FindNode(copy.WorkerId) is { } node && NodeId.GetEpoch(node.Id) >= copy.Epoch;
        if (isNewerReplica || copy.Epoch > shard.Epoch || shard.WasRestoredSince(copy.Epoch))
        {
            return MessageCode.PlanOutdated.With(shard.Id, shard.Epoch, copy.Epoch);
        }

        var replica = context.State.GetReplica(shard, copy.WorkerId);
        if (!CopyDamage.IsDamaged(replica))
        {
            return MessageCode.RepairOfSoundCopy.With(copy.WorkerId, shard.Id);
        }

        if (copy.OnlyAcceptsLoss == true)
        {
            // A shard has one record, and a requested or running repair needs its own.
            var isOtherCopyRepaired = RepairMoves.IsUnderWay(shard)
                ? shard.Move!.SourceId != copy.WorkerId
                : RepairConsent.IsRequested(shard) && shard.Repair!.WorkerId != copy.WorkerId;
            return isOtherCopyRepaired ? MessageCode.RepairAwaitsMove.With(shard.Id) : null;
        }

        return CopyDamage.IsDisputed(replica) && !copy.AcceptsLoss
            ? MessageCode.RepairMayLoseWrites.With(copy.WorkerId, shard.Id, shard.Collection)
            : FindRefusal(context, replica);
    }

    private static void Record(PlacementDraft draft, Shard shard, CopyToRepair copy)
    {
        var isRequested = RepairConsent.IsRequested(shard) && shard.Repair!.WorkerId == copy.WorkerId;
        var repair = new CopyRepair(copy.WorkerId)
        {
            OnlyAcceptsLoss = isRequested ? null : copy.OnlyAcceptsLoss,
            RequestEpoch = RepairConsent.IsRequested(shard) ? shard.Repair!.RequestEpoch : shard.Epoch,
            AcceptsLoss = copy.AcceptsLoss ? true : null,
            AcceptedPerMille = copy.AcceptsLoss ? copy.AtRiskPerMille : null,
        };
        if (repair == shard.Repair)
        {
            return;
        }

        draft.Put(shard with { Repair = repair });
        var code = copy switch
        {
            { OnlyAcceptsLoss: true } => MessageCode.CopyGivenUp,
            { AcceptsLoss: true } => MessageCode.RepairRequestedWithLoss,
            _ => MessageCode.RepairRequested,
        };
        draft.AddHistoryEntry(
            HistorySubject.Move, code.With(copy.WorkerId, shard.Id), shardId: shard.Id, collection: shard.Collection);
    }
}
