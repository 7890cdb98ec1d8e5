using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Limits concurrent moves: in total, per worker, per zone and per shard leader.</summary>
internal sealed class MoveLimitDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "move-limits";

    /// <inheritdoc/>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersBusy.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request) =>
        FindReachedLimit(request) is null ? Verdict.Yes : Verdict.Throttle;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request) =>
        FindReachedLimit(request) ?? MessageCode.DeciderMovesInFlight.With(
            request.Context.InFlight.Total, request.Context.InFlight.CountForWorker(request.Worker.Id), request.Worker.Id);

    private static CodedMessage? FindReachedLimit(in PlacementRequest request) => request.Context.EnforcesMoveLimits
        ? request.Context.InFlight.FindReachedLimit(request.Kind, request.Shard!.LeaderId, request.SourceId, request.Worker)
        : null;
}
