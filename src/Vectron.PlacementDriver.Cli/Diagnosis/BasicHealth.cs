using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Diagnosis;

/// <summary>
/// Derives the health of workers and shards if the driver runs one of its first two releases, which report no health.
/// Those releases show which workers serve, but not whether a replica runs or holds all vectors. So a shard without a
/// visible problem gets the status "unknown" instead of "full".
/// </summary>
internal static class BasicHealth
{
    /// <summary>Whether the state came from a node that reports no health.</summary>
    public static bool IsMissing(ClusterPicture picture) => picture.Workers.Values.FirstOrDefault() is { Health: "" };

    /// <summary>Fills in the health of every worker and shard.</summary>
    public static void Fill(ClusterPicture picture)
    {
        foreach (var worker in picture.Workers.Values)
        {
            worker.Health = GetStatus(worker);
            worker.Draining = worker.State == "draining";
            worker.InMaintenance = worker.State == "in maintenance";
        }

        foreach (var shard in picture.Shards.Values)
        {
            shard.Health = Evaluate(picture, shard);
        }
    }

    /// <summary>The number of live replicas that a shard needs.</summary>
    public static int GetMajority(ShardView shard) => (shard.Replicas.Count / 2) + 1;

    private static string GetStatus(WorkerView worker) => worker switch
    {
        { State: "retired" or "down" } => worker.State,
        { Healthy: false } => "silent",
        { Serving: false } => "joining",
        { ShowsLaterState: true } or { StrangeShardId: not 0 } or { HungShards.Count: > 0 } => "impaired",
        _ => "up",
    };

    private static string GetStatus(ShardView shard, int liveCount, int replicationFactor)
    {
        if (liveCount == 0)
        {
            return "none";
        }

        if (liveCount < GetMajority(shard))
        {
            return "no majority";
        }

        return liveCount < replicationFactor ? "reduced" : ReportedHealth.UnknownStatus;
    }

    private static ShardHealthView Evaluate(ClusterPicture picture, ShardView shard)
    {
        var liveCount = shard.Replicas.Count(IsServing);
        var factor = picture.Collections.GetValueOrDefault(shard.Collection)?.ReplicationFactor ?? 0;
        var health = new ShardHealthView { CountedReplicas = liveCount, HasLeader = IsServing(shard.LeaderId) };
        if (shard.Retiring || shard.Forming)
        {
            health.Status = shard.Retiring ? "retiring" : "forming";
            return health;
        }

        health.Status = GetStatus(shard, liveCount, factor);

        // GetStatus returns "unknown" for a shard with enough live replicas. Every other status means too few.
        health.UnderReplicated = health.Status != ReportedHealth.UnknownStatus;
        if (!health.HasLeader)
        {
            health.Problems.Add(shard.LeaderId == 0 ? "no leader yet" : $"leader {shard.LeaderId} is down");
        }

        if (health.UnderReplicated)
        {
            health.Problems.Add($"{liveCount} of {factor} replicas");
        }

        return health;

        bool IsServing(ulong workerId) => picture.Workers.GetValueOrDefault(workerId) is { Serving: true };
    }
}
