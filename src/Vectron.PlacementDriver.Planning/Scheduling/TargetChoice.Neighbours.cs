using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Scheduling;

// Compares targets by their neighbours: the shard's other replicas in their zone, rack or host, in this order.
//
// A worker that has just changed its location still counts at the former one, which is called settled. But Find goes
// by the locations that the workers report. The two differ only after such a change.
internal sealed partial class TargetChoice
{
    private readonly bool hasReplicaOnChangedWorker =
        shard.Replicas.Any(id => id != sourceId && HasJustChanged(planning.Snapshot, planning.Snapshot.FindWorker(id)));

    private Candidate? FindWithFewestNeighbours()
    {
        var target = Find(IsAllowed);
        if (target is null)
        {
            return null;
        }

        while (FindWithFewerSettledNeighbours(target) is { } better)
        {
            target = better;
        }

        return target;
    }

    private Candidate? FindWithFewerSettledNeighbours(Candidate target)
    {
        var mayLocationsDiffer = hasReplicaOnChangedWorker || HasJustChanged(snapshot, target.Worker);
        if (!mayLocationsDiffer)
        {
            return null;
        }

        var neighbours = CountSettledNeighbours(target);
        if (neighbours == Neighbours.None)
        {
            return null;
        }

        return Find(other => CountSettledNeighbours(other) < neighbours && IsAllowed(other));
    }

    // A faster Find, for a predicate that rejects every worker with more than these neighbours.
    private Candidate? FindWithAtMost(Neighbours neighbours, Func<Candidate, bool> isAcceptable)
    {
        // After a change, a zone that is occupied by reported locations may be empty by settled ones.
        var maySkipOccupiedZones = !hasReplicaOnChangedWorker && neighbours.InZone == 0;
        return Find(isAcceptable, maySkipOccupiedZones ? Separation.Zone : Separation.Worker);
    }

    private bool HasAtMostNeighbours(Candidate candidate, Neighbours neighbours) =>
        CountSettledNeighbours(candidate) <= neighbours;

    private Neighbours CountSettledNeighbours(Candidate candidate)
    {
        var worker = WorkerChange.AtSettledLocation(snapshot, candidate.Worker);

        // If no replica's worker has changed, the reported locations are the settled ones.
        return Topology.CountNeighbours(
            snapshot, shard, worker, sourceId, usesSettledLocations: hasReplicaOnChangedWorker);
    }
}
