using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Rejects workers that send heartbeats but do not serve the replicas they have.</summary>
internal sealed class ServingDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "serving";

    /// <inheritdoc/>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersHanging.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request) =>
        request.Worker.HasHungReplicas ? Verdict.No : Verdict.Yes;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request) =>
        request.Worker.GetHungShardIds() is { IsEmpty: false } hungShardIds
            ? MessageCode.DeciderHanging.With(request.Worker.Id, hungShardIds.Count, hungShardIds[0])
            : MessageCode.DeciderServing.With(request.Worker.Id);
}
