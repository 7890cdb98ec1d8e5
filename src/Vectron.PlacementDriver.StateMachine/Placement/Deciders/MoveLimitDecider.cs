using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.StateMachine.Placement.Deciders;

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
    public CodedMessage Explain(in PlacementRequest request)
    {
        if (FindReachedLimit(request) is { } reachedLimit)
        {
            return reachedLimit;
        }

        var moves = request.Context.InFlight;
        var workerId = request.Worker.Id;
        return MessageCode.DeciderMovesInFlight.With(moves.Total, moves.CountForWorker(workerId), workerId);
    }

    private static CodedMessage? FindReachedLimit(in PlacementRequest request)
    {
        if (!request.Context.EnforcesMoveLimits)
        {
            return null;
        }

        var slots = request.Context.InFlight.Slots;
        return slots.FindReachedLimit(request.Kind, request.Shard!.LeaderId, request.SourceId, request.Worker);
    }
}
