using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Cli.Diagnosis;

/// <summary>
/// Derives the health of workers and shards if the driver runs one of its first two releases, which report no health.
/// Those releases show which workers serve, but not whether a replica runs or holds all vectors. So a shard without a
/// visible problem gets the status "unknown" instead of "full".
/// </summary>
internal static class DerivedHealth
{
    /// <summary>Whether the state came from a node that reports no health.</summary>
    public static bool IsNeeded(ClusterPicture picture) => picture.Workers.Values.FirstOrDefault() is { Health: "" };

    /// <summary>Fills in the health of every worker and shard.</summary>
    public static void Fill(ClusterPicture picture)
    {
        foreach (var worker in picture.Workers.Values)
        {
            worker.Health = GetWorkerStatus(worker);
            worker.Draining = worker.State == StatusWords.StateDraining;
            worker.InMaintenance = worker.State == StatusWords.StateInMaintenance;
        }

        foreach (var shard in picture.Shards.Values)
        {
            shard.Health = Evaluate(picture, shard);
        }
    }

    /// <summary>The number of live replicas that a shard needs.</summary>
    public static int GetMajority(ShardView shard) => (shard.Replicas.Count / 2) + 1;

    private static string GetWorkerStatus(WorkerView worker) => worker switch
    {
        { State: StatusWords.StateRetired or StatusWords.StateDown } => worker.State,
        { Healthy: false } => StatusWords.WorkerSilent,
        { Serving: false } => StatusWords.WorkerJoining,

        // The worker has reported a worker, shard or epoch that the driver's state has not reached.
        { ShowsLaterState: true } => StatusWords.WorkerImpaired,
        { StrangeShardId: not 0 } or { HungShards.Count: > 0 } => StatusWords.WorkerImpaired,
        _ => StatusWords.WorkerUp,
    };

    private static ShardHealthView Evaluate(ClusterPicture picture, ShardView shard)
    {
        bool IsServing(ulong workerId) => picture.Workers.GetValueOrDefault(workerId) is { Serving: true };

        var liveCount = shard.Replicas.Count(IsServing);
        var factor = picture.Collections.GetValueOrDefault(shard.Collection)?.ReplicationFactor ?? 0;
        var health = new ShardHealthView { CountedReplicas = liveCount, HasLeader = IsServing(shard.LeaderId) };
        if (shard.Retiring || shard.Forming)
        {
            health.Status = shard.Retiring ? StatusWords.ShardRetiring : StatusWords.ShardForming;
            return health;
        }

        var shortage = FindReplicaShortage(shard, liveCount, factor);
        health.Status = shortage ?? ReportedHealth.UnknownStatus;
        health.UnderReplicated = shortage is not null;
        if (!health.HasLeader)
        {
            var problem = shard.LeaderId == 0 ? "no leader yet" : $"leader {shard.LeaderId} is down";
            health.Problems.Add(problem);
        }

        if (health.UnderReplicated)
        {
            health.Problems.Add($"{liveCount} of {factor} replicas");
        }

        return health;
    }

    // Returns the status of a shard with too few live replicas; null if the shard has enough.
    private static string? FindReplicaShortage(ShardView shard, int liveCount, int replicationFactor)
    {
        if (liveCount == 0)
        {
            return StatusWords.ShardNone;
        }

        if (liveCount < GetMajority(shard))
        {
            return StatusWords.ShardNoMajority;
        }

        return liveCount < replicationFactor ? StatusWords.ShardReduced : null;
    }
}
