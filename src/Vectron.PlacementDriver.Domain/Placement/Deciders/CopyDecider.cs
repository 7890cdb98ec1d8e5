using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Prevents a replica from being replaced by one that may be empty.</summary>
internal sealed class CopyDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "copy";

    /// <inheritdoc/>
    public CodedMessage Short { get; } = MessageCode.WorkersWithoutCopy.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementQuestion question) =>
        question.Kind is not { } kind
        || CopyRule.MayReplace(question.Context.State, question.Shard!, kind, question.SourceId, question.Worker)
            ? Verdict.Yes
            : Verdict.No;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementQuestion question) =>
        Evaluate(question) == Verdict.Yes
            ? MessageCode.DeciderCopy.With(question.Worker.Id, question.Shard!.Id)
            : CopyRule.ExplainWhyKept(question.Context.State, question.Shard!, question.SourceId);
}
