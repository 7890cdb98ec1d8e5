using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Placement.Deciders;

/// <summary>Rejects a target that would skip what a split or merge has put into the shard's log.</summary>
internal sealed class SplitLogDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "split";

    /// <inheritdoc/>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersWithoutSplit.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request) =>
        request.Context.State.FeatureLevel >= Level14.SplitLogs && SplitLog.IsSkippedBy(request.Worker, request.Shard!)
            ? Verdict.No
            : Verdict.Yes;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request) =>
        (Evaluate(request) == Verdict.Yes ? MessageCode.DeciderKnowsLog : MessageCode.ShardNeedsSplit)
        .With(request.Worker.Id, request.Shard!.Id);
}
