using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Rejects workers whose disk holds data of another cluster, or of a newer state of this cluster.</summary>
internal sealed class ForeignDiskDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "history";

    /// <inheritdoc/>
    public CodedMessage Short { get; } = MessageCode.WorkersOfAnotherHistory.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementQuestion question) =>
        question.Worker.IsHeldBack ? Verdict.No : Verdict.Yes;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementQuestion question) =>
        question.Worker is { StrangeShardId: 0, ShowsLaterState: true }
            ? MessageCode.WorkerShowsLaterState.With(question.Worker.Id)
        : question.Worker.StrangeShardId == 0
            ? MessageCode.DeciderOwnHistory.With(question.Worker.Id)
            : MessageCode.DeciderStrangeShard.With(question.Worker.Id, question.Worker.StrangeShardId);
}
