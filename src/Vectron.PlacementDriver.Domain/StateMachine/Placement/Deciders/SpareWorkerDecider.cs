using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>
/// Keeps rebalancing moves from using a shard's last spare worker, if the cluster is set to reserve that worker for
/// repairs. A spare worker is an eligible worker that was never a member of the shard. A repair needs a spare worker,
/// because former members cannot rejoin.
/// </summary>
internal sealed class SpareWorkerDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "spare";

    /// <inheritdoc/>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersInReserve.With();

    /// <summary>Counts the spare workers of a shard.</summary>
    public static int CountSpareWorkers(PlacementContext context, Shard shard)
    {
        var rules = CollectionPlacement.Anywhere;
        var usesCollectionRules = context.State.FeatureLevel >= FeatureLevels.LastSpareWorker;
        if (usesCollectionRules && context.State.FindCollection(shard.Collection) is { } collection)
        {
            rules = collection.Placement;
        }

        return context.GetMatchingWorkers(rules).CountSpareWorkers(shard);
    }

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request)
    {
        if (request.Kind != MoveKind.Rebalance || !ReservesSpareWorker(request.Context.State))
        {
            return Verdict.Yes;
        }

        // The move uses up one spare worker, and a second must remain for repairs.
        return CountSpareWorkers(request.Context, request.Shard!) >= 2 ? Verdict.Yes : Verdict.No;
    }

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request)
    {
        // Any move other than a rebalancing move may use the last spare worker.
        if (request.Kind != MoveKind.Rebalance)
        {
            return MessageCode.DeciderMayUseLast.With();
        }

        var shard = request.Shard!;
        var spareCount = CountSpareWorkers(request.Context, shard);
        if (ReservesSpareWorker(request.Context.State))
        {
            // Balancing must leave one spare worker unused.
            return MessageCode.DeciderUnused.With(spareCount, shard.Id);
        }

        return MessageCode.DeciderMayUseSpare.With(spareCount, shard.Id);
    }

    // Below the level LastSpareWorker, a worker is always reserved. From that level on, a setting decides (1 is on).
    private static bool ReservesSpareWorker(IPlacementState state) =>
        state.FeatureLevel < FeatureLevels.LastSpareWorker || state.Settings.ReserveSpareWorker == 1;
}
