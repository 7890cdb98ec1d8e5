namespace Vectron.PlacementDriver.Planning.Goals;

/// <summary>A draining worker holds nothing.</summary>
public static class DrainGoal
{
    /// <summary>Counts the replicas that the worker must drop, even of shards that no longer list it.</summary>
    public static GoalStatus Check(PlacementSnapshot state, ulong workerId)
    {
        if (state.FindWorker(workerId) is not { Shards: { Count: > 0 and var remaining } shardIds } worker)
        {
            return GoalStatus.Reached;
        }

        if (!worker.IsDraining)
        {
            var reason = $"worker {workerId} is no longer draining: "
                + $"the drain was cancelled (remaining replicas: {remaining})";
            return new(remaining, GoalVerdict.Withdrawn, reason);
        }

        var needingMoves = shardIds
            .Select(id => state.Shards[id])
            .Where(shard => !shard.Retiring && shard.Replicas.Contains(workerId));
        return StuckShards.Judge(state, remaining, [.. needingMoves], needingCopies: []);
    }
}
