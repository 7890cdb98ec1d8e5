using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Rejects search-only workers, which never hold replicas.</summary>
internal sealed class RoleDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "role";

    /// <inheritdoc/>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersSearchOnly.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request) =>
        request.Worker.IsSearchOnly ? Verdict.No : Verdict.Yes;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request) =>
        request.Worker.IsSearchOnly
            ? MessageCode.DeciderSearchOnly.With(request.Worker.Id)
            // The worker is not search-only, so it can hold replicas.
            : MessageCode.DeciderHoldsReplicas.With(request.Worker.Id);
}
