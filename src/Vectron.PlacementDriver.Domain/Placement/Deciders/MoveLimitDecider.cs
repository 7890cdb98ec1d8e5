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

    private static CodedMessage? FindReachedLimit(in PlacementRequest request)
    {
        var (context, shard) = (request.Context, request.Shard!);
        if (!context.EnforcesMoveLimits)
        {
            return null;
        }

        var (moves, settings) = (context.InFlight, context.State.Settings);
        return moves.FindReachedLimit(settings, shard.LeaderId, request.SourceId)
            ?? (moves.CountForWorker(request.Worker.Id) >= settings.MaxMovesPerWorker
                ? MessageCode.TooManyMovesOfWorker.With(request.Worker.Id, settings.MaxMovesPerWorker)
                : moves.CountIntoZone(request.Worker.Location) >= settings.MaxMovesPerZone
                    ? MessageCode.TooManyMovesIntoZone.With(request.Worker.Location.Zone, settings.MaxMovesPerZone)
                    : null);
    }
}
