using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Rejects workers whose assignment lists would exceed the size that a worker can receive.</summary>
internal sealed class ListDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "list";

    /// <inheritdoc/>
    public CodedMessage Short { get; } = MessageCode.WorkersWithFullList.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementQuestion question) =>
        question.Context.HasRoomInList(question.Worker, question.Shard!) ? Verdict.Yes : Verdict.No;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementQuestion question) =>
        (Evaluate(question) == Verdict.Yes ? MessageCode.DeciderListHasRoom : MessageCode.DeciderListFull)
            .With(question.Worker.Id, question.Worker.Shards.Count);
}
