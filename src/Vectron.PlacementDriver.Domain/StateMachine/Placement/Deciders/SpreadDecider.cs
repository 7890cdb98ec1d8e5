using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>
/// Rejects a balancing move that would leave a shard's replicas less spread out across zones or racks than they are
/// now. Other kinds of moves are not restricted.
/// </summary>
internal sealed class SpreadDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "spread";

    /// <inheritdoc/>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersTooClose.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request)
    {
        if (request.Kind != MoveKind.Rebalance)
        {
            return Verdict.Yes;
        }

        if (request.Context.State.FindWorker(request.SourceId) is not { } source)
        {
            return Verdict.Yes;
        }

        // A worker's neighbours are the shard's other replicas in its zone or rack.
        var targetNeighbours = CountNeighbours(request, request.Worker);
        var sourceNeighbours = CountNeighbours(request, source);
        if (targetNeighbours.InZone != sourceNeighbours.InZone)
        {
            return targetNeighbours.InZone < sourceNeighbours.InZone ? Verdict.Yes : Verdict.No;
        }

        return targetNeighbours.InRack <= sourceNeighbours.InRack ? Verdict.Yes : Verdict.No;
    }

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request)
    {
        var (replicasInZone, replicasInRack) = CountNeighbours(request, request.Worker);
        var code = Evaluate(request) == Verdict.Yes ? MessageCode.DeciderSpread : MessageCode.DeciderTooClose;
        return code.With(request.Worker.Id, replicasInZone, replicasInRack);
    }

    /// <summary>
    /// Counts the shard's replicas in a worker's zone and rack, except those on that worker and on the move's source.
    /// </summary>
    public static (int InZone, int InRack) CountNeighbours(in PlacementRequest request, Worker worker) =>
        Topology.CountNeighbours(request.Context.State, request.Shard!, worker.Location, request.SourceId, worker.Id);
}
