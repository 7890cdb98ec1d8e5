using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;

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
        HasTargetRoom(request) && FindFullMember(request) is null ? Verdict.Yes : Verdict.No;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request)
    {
        if (FindFullMember(request) is { } memberId)
        {
            return MessageCode.ListOfMemberFull.With(memberId, request.Shard!.Id);
        }

        var code = HasTargetRoom(request) ? MessageCode.DeciderListHasRoom : MessageCode.DeciderListFull;
        return code.With(request.Worker.Id, request.Worker.Shards.Count);
    }

    private static bool HasTargetRoom(in PlacementRequest request) =>
        request.Context.HasRoomInAssignmentList(request.Worker, request.Shard!);

    private static ulong? FindFullMember(in PlacementRequest request) =>
        request.Context.State.FeatureLevel >= Level13.CountedLists
            ? ListRoom.FindFullMember(request.Context.State, request.Shard!, request.SourceId)
            : null;
}
