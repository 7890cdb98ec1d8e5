using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>
/// Rejects workers whose disk holds data from another cluster, or data that is newer than this cluster's state.
/// </summary>
/// <remarks>
/// In the decider's name and message codes, "history" means the sequence of cluster states that the disk's data comes
/// from. A "strange" shard is one that the worker runs without ever having been assigned it. DeciderOwnHistory is the
/// normal case: the worker runs no such shard, and its data is not newer than the cluster's state.
/// </remarks>
internal sealed class ForeignDiskDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "history";

    /// <inheritdoc/>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersOfAnotherHistory.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request) =>
        request.Worker.AreAssignmentsWithheld ? Verdict.No : Verdict.Yes;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request) =>
        request.Worker is { StrangeShardId: 0, ShowsLaterState: true }
            ? MessageCode.WorkerShowsLaterState.With(request.Worker.Id)
        : request.Worker.StrangeShardId == 0
            ? MessageCode.DeciderOwnHistory.With(request.Worker.Id)
            : MessageCode.DeciderStrangeShard.With(request.Worker.Id, request.Worker.StrangeShardId);
}
