using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Goals;

/// <summary>Decommissioned workers hold nothing, and their ids are retired.</summary>
public static class DecommissionGoal
{
    /// <summary>Counts the replicas that the workers must drop.</summary>
    public static GoalStatus Check(PlacementSnapshot state, IEnumerable<ulong> workerIds)
    {
        var workers = workerIds.Distinct()
            .Select(id => state.FindWorker(id) ?? state.AbsentWorkers.GetValueOrDefault(id)?.Worker)
            .OfType<Worker>()
            .Where(worker => !worker.IsRetired || !worker.Shards.IsEmpty)
            .ToArray();
        if (workers.Length == 0)
        {
            return GoalStatus.Reached;
        }

        var remaining = workers.Sum(worker => worker.Shards.Count);
        if (Array.Find(workers, worker => worker is { IsDecommissioning: null, IsRetired: false }) is { } kept)
        {
            return new(remaining, GoalVerdict.Withdrawn, $"the decommission of worker {kept.Id} was called off");
        }

        if (Array.Find(workers, worker => worker.AreAssignmentsWithheld) is { } strange && remaining == 0)
        {
            var reason = $"worker {strange.Id} reports shards that the driver does not know: see 'vectron-pd doctor'";
            return new(remaining, GoalVerdict.NeedsOperator, reason);
        }

        var needingMoves = workers.SelectMany(worker => worker.Shards
            .Select(id => state.Shards[id])
            .Where(shard => !shard.Retiring && shard.Replicas.Contains(worker.Id)));
        return remaining == 0
            ? new(remaining, GoalVerdict.Pending, "the workers are empty, and their ids are yet to be retired")
            : StuckShards.Judge(state, remaining, [.. needingMoves.DistinctBy(shard => shard.Id)], needingCopies: []);
    }
}
