using Vectron.PlacementDriver.Domain.Collections;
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
        FindRules(request) is { IsUnrestricted: false } rules
        && rules.FindUnmetRequirement(request.Worker.Capabilities, request.Worker.Location.Zone) is not null
            ? Verdict.No
            : Verdict.Yes;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request) =>
        // Either name the requirement that the worker does not meet, or say that it meets all of them.
        FindRules(request)?.FindUnmetRequirement(request.Worker.Capabilities, request.Worker.Location.Zone) is { } unmetRequirement
            ? MessageCode.DeciderLacks.With(request.Worker.Id, unmetRequirement, request.Shard!.Collection)
            : MessageCode.DeciderHasAll.With(request.Worker.Id, request.Shard!.Collection);

    private static CollectionPlacement? FindRules(in PlacementRequest request) =>
        request.Context.State.FindCollection(request.Shard!.Collection)?.Placement;
}
