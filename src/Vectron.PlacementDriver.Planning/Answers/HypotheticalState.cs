namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>Builds the states for plans that ask "what if". Unknown worker ids are ignored.</summary>
internal static class HypotheticalState
{
    public static PlacementSnapshot WithDrainingWorkers(PlacementSnapshot snapshot, IEnumerable<ulong> drainingIds)
    {
        var workers = snapshot.Workers.ToBuilder();
        foreach (var id in drainingIds.Where(snapshot.Workers.ContainsKey))
        {
            workers[id] = workers[id] with { DrainingSinceUnixMs = GetNonZeroClock(snapshot) };
        }

        return snapshot with { Workers = workers.ToImmutable() };
    }

    public static PlacementSnapshot WithDownWorkers(PlacementSnapshot snapshot, IReadOnlyCollection<ulong> downIds)
    {
        var workers = snapshot.Workers.ToBuilder();
        var shards = snapshot.Shards.ToBuilder();
        foreach (var id in downIds.Where(snapshot.Workers.ContainsKey))
        {
            workers[id] = workers[id] with { Healthy = false, DownSinceUnixMs = GetNonZeroClock(snapshot) };
            foreach (var shardId in workers[id].Shards)
            {
                var shard = shards[shardId];
                if (shard.LeaderId != id)
                {
                    continue;
                }

                // The surviving replicas elect a leader among themselves and no longer report the dead leader.
                var survivorId = shard.Replicas.FirstOrDefault(replicaId => !downIds.Contains(replicaId));
                var hasSurvivor = survivorId != 0;
                if (hasSurvivor)
                {
                    shards[shardId] = shard with { LeaderId = survivorId, LeaderViews = [] };
                }
            }
        }

        return snapshot with { Workers = workers.ToImmutable(), Shards = shards.ToImmutable() };
    }

    /// <summary>Lets the given new shards start: all their replicas run, and the first one leads.</summary>
    public static PlacementSnapshot WithStartedShards(PlacementSnapshot snapshot, IReadOnlySet<ulong> startedIds)
    {
        var workers = snapshot.Workers.ToBuilder();
        var shards = snapshot.Shards.ToBuilder();
        foreach (var id in startedIds)
        {
            shards[id] = shards[id] with { Bootstrapped = true, LeaderId = shards[id].Replicas[0] };
        }

        foreach (var id in startedIds.SelectMany(shardId => shards[shardId].Replicas).Distinct())
        {
            var stillStopped = workers[id].StoppedShards.RemoveAll(stopped => startedIds.Contains(stopped.ShardId));
            workers[id] = workers[id] with { StoppedShards = stillStopped };
        }

        return snapshot with { Workers = workers.ToImmutable(), Shards = shards.ToImmutable() };
    }

    // A time of 0 would mean that the worker is not draining, or not down.
    private static long GetNonZeroClock(PlacementSnapshot snapshot) => Math.Max(snapshot.ClockUnixMs, 1);
}
