using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.StateMachine.Placement.Deciders;

/// <summary>Rejects workers whose assignment lists would exceed the size that a worker can receive.</summary>
internal sealed class AssignmentListSizeDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "list";

    /// <inheritdoc/>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersWithFullList.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request) =>
        request.Context.HasRoomInAssignmentList(request.Worker, request.Shard!) ? Verdict.Yes : Verdict.No;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request)
    {
        var code = Evaluate(request) == Verdict.Yes ? MessageCode.DeciderListHasRoom : MessageCode.DeciderListFull;
        return code.With(request.Worker.Id, request.Worker.Shards.Count);
    }
}
