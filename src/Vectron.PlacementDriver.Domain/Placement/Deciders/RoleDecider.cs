using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Rejects search-only workers, which never hold replicas.</summary>
internal sealed class RoleDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "role";

    /// <inheritdoc/>
    public CodedMessage Short { get; } = MessageCode.WorkersSearchOnly.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementQuestion question) =>
        question.Worker.IsSearchOnly ? Verdict.No : Verdict.Yes;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementQuestion question) =>
        question.Worker.IsSearchOnly
            ? MessageCode.DeciderSearchOnly.With(question.Worker.Id)
            : MessageCode.DeciderHoldsReplicas.With(question.Worker.Id);
}
