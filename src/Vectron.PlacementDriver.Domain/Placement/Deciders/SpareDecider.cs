using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>
/// Keeps balancing from using a shard's last spare worker, if the cluster reserves one. A spare worker is an eligible
/// worker that was never a member. A repair needs a spare worker, because former members cannot rejoin.
/// </summary>
internal sealed class SpareDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "spare";

    /// <inheritdoc/>
    public CodedMessage Short { get; } = MessageCode.WorkersInReserve.With();

    /// <summary>Counts the spare workers of a shard.</summary>
    public static int CountSpareWorkers(PlacementContext context, Shard shard)
    {
        var spare = context.Eligible.Length;
        foreach (var host in shard.Hosts)
        {
            spare -= IsEligible(context, host) ? 1 : 0;
        }

        foreach (var former in shard.FormerHosts)
        {
            spare -= former.WasMember && !shard.IsHost(former.WorkerId) && IsEligible(context, former.WorkerId) ? 1 : 0;
        }

        return spare;
    }

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementQuestion question) =>
        question.Kind != MoveKind.Rebalance || !ReservesSpareWorker(question.Context.State) || CountSpareWorkers(question.Context, question.Shard!) >= 2
            ? Verdict.Yes
            : Verdict.No;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementQuestion question) => question.Kind != MoveKind.Rebalance
        ? MessageCode.DeciderMayUseLast.With()
        : (ReservesSpareWorker(question.Context.State) ? MessageCode.DeciderUnused : MessageCode.DeciderMayUseSpare)
            .With(CountSpareWorkers(question.Context, question.Shard!), question.Shard!.Id);

    private static bool ReservesSpareWorker(IPlacementState state) =>
        state.FeatureLevel < FeatureLevels.LastSpareWorker || state.Settings.ReserveSpareWorker == 1;

    private static bool IsEligible(PlacementContext context, ulong workerId) =>
        context.State.FindWorker(workerId) is { } worker
        && DeciderChain.EvaluateWorker(new PlacementQuestion(context, worker)) == Verdict.Yes;
}
