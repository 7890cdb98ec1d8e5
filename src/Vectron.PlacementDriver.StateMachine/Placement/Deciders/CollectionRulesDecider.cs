using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.StateMachine.Placement.Deciders;

/// <summary>Enforces a collection's placement rules: its pool, required capabilities, and zones.</summary>
/// <remarks>Like all shard deciders, it is asked only about requests that have a shard.</remarks>
internal sealed class CollectionRulesDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "collection-rules";

    /// <inheritdoc/>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersAgainstRules.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request)
    {
        var rules = request.Context.GetRules(request.Shard!);
        return rules.Allows(request.Worker) ? Verdict.Yes : Verdict.No;
    }

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request)
    {
        var worker = request.Worker;
        var shard = request.Shard!;
        var rules = request.Context.GetRules(shard);
        return rules.FindUnmetRequirement(worker) is { } unmetRequirement
            ? MessageCode.DeciderLacks.With(worker.Id, unmetRequirement, shard.Collection)
            : MessageCode.DeciderHasAll.With(worker.Id, shard.Collection);
    }
}
