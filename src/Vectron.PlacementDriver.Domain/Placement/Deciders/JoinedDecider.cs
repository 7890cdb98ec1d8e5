using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Rejects workers that have registered but not yet sent a heartbeat.</summary>
internal sealed class JoinedDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "joined";

    /// <inheritdoc/>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersJoining.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request) =>
        request.Worker.State == WorkerState.Joining ? Verdict.No : Verdict.Yes;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request) =>
        request.Worker.State == WorkerState.Joining
            ? MessageCode.DeciderNotHeardYet.With(request.Worker.Id)
            : MessageCode.DeciderJoined.With(request.Worker.Id);
}
