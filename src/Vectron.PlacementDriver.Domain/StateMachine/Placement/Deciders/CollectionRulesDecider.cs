using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Enforces a collection's placement rules: required capabilities, zones to use and zones to avoid.</summary>
internal sealed class CollectionRulesDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "collection-rules";

    /// <inheritdoc/>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersAgainstRules.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request)
    {
        var rules = request.Context.GetMatchingWorkers(request.Shard!).Rules;
        return rules.Allows(request.Worker) ? Verdict.Yes : Verdict.No;
    }

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request)
    {
        var worker = request.Worker;
        var shard = request.Shard!;
        var rules = request.Context.GetMatchingWorkers(shard).Rules;
        return rules.FindUnmetRequirement(worker.Capabilities, worker.Location.Zone) is { } unmetRequirement
            ? MessageCode.DeciderLacks.With(worker.Id, unmetRequirement, shard.Collection)
            : MessageCode.DeciderHasAll.With(worker.Id, shard.Collection);
    }
}
