using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>
/// Rejects workers whose disk holds data from another cluster, or data that is newer than this cluster's state.
/// </summary>
/// <remarks>
/// A "history" is a sequence of cluster states. A rejected worker's data does not match this cluster's history.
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
            // The worker's data is newer than the cluster's state.
            ? MessageCode.WorkerShowsLaterState.With(request.Worker.Id)
        : request.Worker.StrangeShardId == 0
            // The normal case: the worker's data matches the cluster's state.
            ? MessageCode.DeciderOwnHistory.With(request.Worker.Id)
            // The worker runs a shard that was never assigned to it.
            : MessageCode.DeciderStrangeShard.With(request.Worker.Id, request.Worker.StrangeShardId);
}
