using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Placement.Deciders;

/// <summary>Reserves a shard's last spare worker for repairs, by refusing it to rebalancing moves.</summary>
/// <remarks>
/// A spare worker is an eligible worker that could get a replica of the shard. A move uses one up, unless its source
/// can return.
/// </remarks>
internal sealed class SpareWorkerDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "spare";

    /// <inheritdoc/>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersInReserve.With();

    /// <summary>Whether the shard would still have a spare worker after a move has used one.</summary>
    public static bool HasSpareAfterMove(PlacementContext context, Shard shard) =>
        CountSpareWorkers(context, shard) > 1 || ReturnRule.CanAllReplicasReturn(context.State, shard);

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request)
    {
        var mustLeaveSpare = request.Kind == MoveKind.Rebalance && IsReserveEnabled(request.Context.State);
        if (!mustLeaveSpare)
        {
            return Verdict.Yes;
        }

        return HasSpareAfterMove(request.Context, request.Shard!) ? Verdict.Yes : Verdict.No;
    }

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request)
    {
        if (request.Kind != MoveKind.Rebalance)
        {
            return MessageCode.DeciderMayUseLast.With();
        }

        var shard = request.Shard!;
        var spareCount = CountSpareWorkers(request.Context, shard);
        if (IsReserveEnabled(request.Context.State))
        {
            // This message says that one spare worker must stay unused.
            return MessageCode.DeciderUnused.With(spareCount, shard.Id);
        }

        return MessageCode.DeciderMayUseSpare.With(spareCount, shard.Id);
    }

    private static bool IsReserveEnabled(IPlacementState state)
    {
        if (state.FeatureLevel < Level3.LastSpareWorker)
        {
            // These levels have no setting to turn it off.
            return true;
        }

        return state.Settings.ReserveSpareWorker == 1;
    }

    private static int CountSpareWorkers(PlacementContext context, Shard shard)
    {
        if (context.State.FeatureLevel < Level3.LastSpareWorker)
        {
            // These levels also count the workers that the collection's rules exclude.
            return context.GetMatchingWorkers(CollectionPlacement.Default).CountSpareWorkers(shard);
        }

        return context.GetMatchingWorkers(shard).CountSpareWorkers(shard);
    }
}
