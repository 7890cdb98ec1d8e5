using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Placement.Deciders;

/// <summary>
/// Rejects a balancing move or a copy repair that would leave a shard's replicas less spread out across zones, racks or
/// hosts than they are now. Other kinds of moves are not restricted.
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
        if (request.Kind is not (MoveKind.Rebalance or MoveKind.CopyRepair))
        {
            return Verdict.Yes;
        }

        if (request.Context.State.FindWorker(request.SourceId) is not { } source)
        {
            return Verdict.Yes;
        }

        return CountNeighbours(request, request.Worker) <= CountNeighbours(request, source) ? Verdict.Yes : Verdict.No;
    }

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request)
    {
        var target = request.Worker;
        var neighbours = CountNeighbours(request, target);
        if (Evaluate(request) == Verdict.Yes)
        {
            return MessageCode.DeciderSpread.With(target.Id, neighbours.InZone, neighbours.InRack);
        }

        var source = request.Context.State.FindWorker(request.SourceId)!;
        var isOnlyHostWorse = neighbours with { OnHost = 0 } <= CountNeighbours(request, source);
        return isOnlyHostWorse
            ? MessageCode.DeciderSameHost.With(target.Id, HostName.Of(target), neighbours.OnHost)
            : MessageCode.DeciderTooClose.With(target.Id, neighbours.InZone, neighbours.InRack);
    }

    // The replicas on the worker itself and on the move's source do not count.
    private static Neighbours CountNeighbours(in PlacementRequest request, Worker worker) =>
        Topology.CountNeighbours(request.Context.State, request.Shard!, worker, request.SourceId, worker.Id);
}
