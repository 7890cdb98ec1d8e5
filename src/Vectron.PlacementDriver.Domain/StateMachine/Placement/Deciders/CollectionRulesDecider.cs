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
    public Verdict Evaluate(in PlacementRequest request) =>
        request.Context.GetMatchingWorkers(request.Shard!).Rules.Allows(request.Worker) ? Verdict.Yes : Verdict.No;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request) =>
        // Either name the requirement that the worker does not meet, or say that it meets all of them.
        request.Context.GetMatchingWorkers(request.Shard!).Rules.FindUnmetRequirement(request.Worker.Capabilities, request.Worker.Location.Zone) is { } unmetRequirement
            ? MessageCode.DeciderLacks.With(request.Worker.Id, unmetRequirement, request.Shard!.Collection)
            : MessageCode.DeciderHasAll.With(request.Worker.Id, request.Shard!.Collection);
}
