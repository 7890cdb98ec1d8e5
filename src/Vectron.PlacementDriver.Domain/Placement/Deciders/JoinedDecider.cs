using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Rejects workers that have registered but not yet sent a heartbeat.</summary>
internal sealed class JoinedDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "joined";

    /// <inheritdoc/>
    public CodedMessage Short { get; } = MessageCode.WorkersJoining.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementQuestion question) =>
        question.Worker.State == WorkerState.Joining ? Verdict.No : Verdict.Yes;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementQuestion question) =>
        question.Worker.State == WorkerState.Joining
            ? MessageCode.DeciderNotHeardYet.With(question.Worker.Id)
            : MessageCode.DeciderJoined.With(question.Worker.Id);
}
