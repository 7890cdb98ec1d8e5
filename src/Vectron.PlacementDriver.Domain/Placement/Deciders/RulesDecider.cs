using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Enforces the capabilities that a collection requires, and the zones that it uses or avoids.</summary>
internal sealed class RulesDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "collection-rules";

    /// <inheritdoc/>
    public CodedMessage Short { get; } = MessageCode.WorkersAgainstRules.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementQuestion question) =>
        RulesOf(question) is { AllowsAll: false } rules
        && rules.FindUnmetRequirement(question.Worker.Capabilities, question.Worker.Location.Zone) is not null
            ? Verdict.No
            : Verdict.Yes;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementQuestion question) =>
        RulesOf(question)?.FindUnmetRequirement(question.Worker.Capabilities, question.Worker.Location.Zone) is { } unmetRequirement
            ? MessageCode.DeciderLacks.With(question.Worker.Id, unmetRequirement, question.Shard!.Collection)
            : MessageCode.DeciderHasAll.With(question.Worker.Id, question.Shard!.Collection);

    private static CollectionPlacement? RulesOf(in PlacementQuestion question) =>
        question.Context.State.FindCollection(question.Shard!.Collection)?.Placement;
}
