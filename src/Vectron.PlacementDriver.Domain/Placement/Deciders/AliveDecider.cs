using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Rejects silent workers.</summary>
internal sealed class AliveDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "alive";

    /// <inheritdoc/>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersUnhealthy.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request) =>
        request.Worker.Healthy ? Verdict.Yes : Verdict.No;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request) =>
        request.Worker.Healthy
            ? MessageCode.DeciderAlive.With(request.Worker.Id)
            : MessageCode.DeciderSilent.With(request.Worker.Id, (request.Context.State.ClockUnixMs - request.Worker.LastHeartbeatUnixMs) / 1000);
}
