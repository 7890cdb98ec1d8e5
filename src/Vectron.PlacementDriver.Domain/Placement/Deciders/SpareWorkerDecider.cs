using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>
/// Keeps balancing from using a shard's last spare worker, if the cluster reserves one. A spare worker is an eligible
/// worker that was never a member of the shard. A repair needs a spare worker, because former members cannot rejoin.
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
        var spareCount = context.Eligible.Length;
        foreach (var hostId in shard.Hosts)
        {
            spareCount -= IsEligible(context, hostId) ? 1 : 0;
        }

        foreach (var formerHost in shard.FormerHosts)
        {
            spareCount -= formerHost.WasMember && !shard.IsHost(formerHost.WorkerId) && IsEligible(context, formerHost.WorkerId) ? 1 : 0;
        }

        return spareCount;
    }

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request) =>
        request.Kind != MoveKind.Rebalance || !ReservesSpareWorker(request.Context.State) || CountSpareWorkers(request.Context, request.Shard!) >= 2
            ? Verdict.Yes
            : Verdict.No;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request) => request.Kind != MoveKind.Rebalance
        ? MessageCode.DeciderMayUseLast.With()
        : (ReservesSpareWorker(request.Context.State) ? MessageCode.DeciderUnused : MessageCode.DeciderMayUseSpare)
            .With(CountSpareWorkers(request.Context, request.Shard!), request.Shard!.Id);

    private static bool ReservesSpareWorker(IPlacementState state) =>
        state.FeatureLevel < FeatureLevels.LastSpareWorker || state.Settings.ReserveSpareWorker == 1;

    private static bool IsEligible(PlacementContext context, ulong workerId) =>
        context.State.FindWorker(workerId) is { } worker
        && DeciderChain.EvaluateWorker(new PlacementRequest(context, worker)) == Verdict.Yes;
}
