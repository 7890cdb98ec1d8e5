using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>Plans to give shards as many replicas as their collections want. Shards with the fewest replicas come first.</summary>
internal static class ReplicationPlanner
{
    public static void Plan(MovePlanning planning)
    {
        var uneven = new SortedSet<(int Replicas, ulong ShardId)>();
        foreach (var id in planning.Snapshot.MisreplicatedShards)
        {
            var shard = planning.Snapshot.Shards[id];
            if (planning.IsFree(shard) && planning.CountLive(shard) == shard.Replicas.Length)
            {
                uneven.Add((shard.Replicas.Length, id));
            }
        }

        foreach (var (replicas, id) in uneven)
        {
            if (planning.IsFull)
            {
                return;
            }

            var shard = planning.Snapshot.Shards[id];
            var why = MessageCode.PlanReplicasWanted.With(id, replicas, shard.ReplicationFactor);
            if (replicas < shard.ReplicationFactor)
            {
                planning.TryAdd(shard, MoveKind.FillUp, 0, why);
            }
            else
            {
                planning.AddRemoval(shard, MoveKind.Trim, FindSurplus(planning, shard), why);
            }
        }
    }

    // Prefers a replica that may be empty, then one that has to leave anyway, then the one closest to others, then one
    // that does not lead, then the one on the fullest worker.
    private static ulong FindSurplus(MovePlanning planning, Shard shard)
    {
        var rules = planning.Snapshot.Collections.GetValueOrDefault(shard.Collection)?.Placement;
        Worker? best = null;
        foreach (var id in shard.Replicas)
        {
            var worker = planning.Snapshot.Workers[id];
            best = best is null || Rank(worker).CompareTo(Rank(best)) > 0 ? worker : best;
        }

        return best!.Id;

        (bool, bool, bool, (int, int), bool, int, ulong) Rank(Worker worker) => (
            !planning.Snapshot.IsComplete(shard, worker.Id),
            worker.IsDraining,
            rules?.FindLack(worker.Capabilities, worker.Location.Zone) is not null,
            SpreadDecider.Closeness(new PlacementQuestion(planning.Context, worker, shard), worker),
            worker.Id != shard.LeaderId,
            planning.Context.InFlight.ReplicasOf(worker),
            worker.Id);
    }
}
