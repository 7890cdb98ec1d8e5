using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Planning.Scheduling.Fixes;

/// <summary>Finds the shards that have a dead replica which may be replaced.</summary>
internal static class RepairableShards
{
    // With so few live replicas, a group of three is about to lose its majority, or has lost it already.
    private const int MaxUrgentLiveCount = 2;

    /// <summary>
    /// Yields the urgent shards as the scan finds them, and then the other repairable shards, starting with those that
    /// have the fewest live replicas.
    /// </summary>
    public static IEnumerable<Shard> FindByUrgency(MovePlanning planning)
    {
        var snapshot = planning.Snapshot;
        var lessUrgent = new List<(Shard Shard, int LiveCount)>();
        var failing = snapshot.Workers.Values.Where(worker => worker.IsDown || !RunningReplicas.RunsAllShards(worker));
        foreach (var shard in WorkerCopies.GetShardsToScan(snapshot, [.. failing]))
        {
            var (liveCount, isRepairable) = ExamineReplicas(snapshot, shard);
            if (isRepairable && liveCount <= MaxUrgentLiveCount)
            {
                // The caller stops when its plan is full, so yielding now saves most of the scan after a zone fails.
                yield return shard;
            }
            else if (isRepairable)
            {
                lessUrgent.Add((shard, liveCount));
            }
            else if (liveCount < shard.Replicas.Length)
            {
                // The caller counts a step for each yielded shard. This damaged shard is not yielded, so count it here.
                planning.Budget.CountStep();
            }
        }

        foreach (var (shard, _) in lessUrgent.OrderBy(item => item.LiveCount))
        {
            yield return shard;
        }
    }

    private static (int LiveCount, bool IsRepairable) ExamineReplicas(PlacementSnapshot snapshot, Shard shard)
    {
        var liveCount = 0;
        var isRepairable = false;
        foreach (var replica in snapshot.GetReplicas(shard))
        {
            var health = replica.Health;
            var isLive = health.Allows(Permission.Vote);
            if (isLive)
            {
                liveCount++;
            }

            var isDead = health.Allows(Permission.Remove);
            if (isDead && !isRepairable)
            {
                isRepairable =
                    snapshot.CopyRules.MayReplace(snapshot, shard, MoveKind.Repair, replica.WorkerId, target: null);
            }
        }

        return (liveCount, isRepairable);
    }
}
