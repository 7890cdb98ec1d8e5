using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>
/// Keeps balancing from placing replicas closer together than they were. Other kinds of moves are not restricted.
/// </summary>
internal sealed class SpreadDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "spread";

    /// <inheritdoc/>
    public CodedMessage Short { get; } = MessageCode.WorkersTooClose.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementQuestion question)
    {
        if (question.Kind != MoveKind.Rebalance)
        {
            return Verdict.Yes;
        }

        var source = question.Context.State.FindWorker(question.SourceId);
        return source is null || CountNearbyReplicas(question, question.Worker).CompareTo(CountNearbyReplicas(question, source)) <= 0
            ? Verdict.Yes
            : Verdict.No;
    }

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementQuestion question)
    {
        var (zone, rack) = CountNearbyReplicas(question, question.Worker);
        var answer = Evaluate(question) == Verdict.Yes ? MessageCode.DeciderSpread : MessageCode.DeciderTooClose;
        return answer.With(question.Worker.Id, zone, rack);
    }

    /// <summary>Counts the other replicas of the shard in the zone and in the rack of a worker.</summary>
    public static (int InZone, int InRack) CountNearbyReplicas(in PlacementQuestion question, Worker worker) =>
        Topology.CountNeighbours(question.Context.State, question.Shard!, worker.Location, question.SourceId, worker.Id);
}
