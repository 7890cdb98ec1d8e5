using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Scheduling;

/// <summary>Plans the replacement of dead replicas. Shards with the fewest live replicas come first.</summary>
/// <remarks>
/// A shard without a live majority is left alone, because its group cannot commit anything. So are the shards of a
/// silent worker that a live member still names as leader: that worker is cut off only from the driver. If several
/// replicas are dead, all but one are removed first, because no member is added while another is down. A silent worker
/// keeps its replica if a new one might be empty: its disk may hold a complete copy, and a removed member never
/// returns.
/// </remarks>
internal static class RepairPlanner
{
    public static void Plan(MovePlanning planning)
    {
        var broken = new SortedSet<(int Live, ulong ShardId)>();
        foreach (var worker in planning.Snapshot.Workers.Values)
        {
            foreach (var id in worker.IsDown ? worker.Shards : worker.StoppedShards.Select(stopped => stopped.ShardId))
            {
                if (planning.Snapshot.Shards.GetValueOrDefault(id) is { } shard
                    && shard.Replicas.Contains(worker.Id)
                    && planning.IsFree(shard)
                    && planning.Snapshot.IsDead(shard, worker.Id))
                {
                    broken.Add((planning.CountLive(shard), id));
                }
            }
        }

        foreach (var (live, id) in broken)
        {
            if (planning.IsFull)
            {
                return;
            }

            Plan(planning, planning.Snapshot.Shards[id], live);
        }
    }

    private static void Plan(MovePlanning planning, Shard shard, int live)
    {
        var dead = 0;
        ulong source = 0;
        foreach (var replica in shard.Replicas)
        {
            if (planning.Snapshot.IsDead(shard, replica) && !planning.IsCutOff(replica))
            {
                dead++;
                source = (source == 0 || replica < source)
                    && CopyRule.MayReplace(planning.Snapshot, shard, MoveKind.Repair, replica, target: null) ? replica : source;
            }
        }

        if (source == 0 || live <= shard.Replicas.Length / 2)
        {
            return;
        }

        var why = MessageCode.PlanDeadReplica.With(source, live, shard.Replicas.Length);
        if (dead > 1)
        {
            planning.AddRemoval(shard, MoveKind.Repair, source, MessageCode.PlanMoreDead.With(why, dead));
        }
        else if (shard.Replicas.Length > shard.ReplicationFactor)
        {
            planning.AddRemoval(shard, MoveKind.Repair, source, MessageCode.PlanFewerWanted.With(why, shard.ReplicationFactor));
        }
        else
        {
            planning.TryAdd(shard, MoveKind.Repair, source, why);
        }
    }
}
