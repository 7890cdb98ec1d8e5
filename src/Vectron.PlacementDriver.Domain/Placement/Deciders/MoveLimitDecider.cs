using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Limits concurrent moves: in total, per worker, per zone and per shard leader.</summary>
internal sealed class MoveLimitDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "move-limits";

    /// <inheritdoc/>
    public CodedMessage Short { get; } = MessageCode.WorkersBusy.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementQuestion question) =>
        FindLimit(question) is null ? Verdict.Yes : Verdict.Throttle;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementQuestion question) =>
        FindLimit(question) ?? MessageCode.DeciderMovesInFlight.With(
            question.Context.InFlight.Total, question.Context.InFlight.CountForWorker(question.Worker.Id), question.Worker.Id);

    private static CodedMessage? FindLimit(in PlacementQuestion question)
    {
        var (context, shard) = (question.Context, question.Shard!);
        if (!context.IsLimited)
        {
            return null;
        }

        var (moves, settings) = (context.InFlight, context.State.Settings);
        return moves.FindLimit(settings, shard.LeaderId, question.SourceId)
            ?? (moves.CountForWorker(question.Worker.Id) >= settings.MaxMovesPerWorker
                ? MessageCode.TooManyMovesOfWorker.With(question.Worker.Id, settings.MaxMovesPerWorker)
                : moves.CountIntoZone(question.Worker.Location) >= settings.MaxMovesPerZone
                    ? MessageCode.TooManyMovesIntoZone.With(question.Worker.Location.Zone, settings.MaxMovesPerZone)
                    : null);
    }
}
