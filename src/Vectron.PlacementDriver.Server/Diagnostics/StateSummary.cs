using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Sizes;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>
/// Size and load totals of a snapshot. For its health, see <see cref="Planning.Diagnosis.HealthReport"/>.
/// </summary>
internal sealed record StateSummary
{
    /// <summary>
    /// The number of workers, by state and by whether their heartbeats arrive in time. Zero counts are omitted.
    /// </summary>
    public required ImmutableDictionary<(WorkerState State, bool Healthy), int> WorkerCounts { get; init; }

    /// <summary>The number of workers whose heartbeats arrive in time.</summary>
    public int HealthyWorkerCount => WorkerCounts.Where(count => count.Key.Healthy).Sum(count => count.Value);

    /// <summary>The number of workers that have probably crashed.</summary>
    public int SuspectWorkerCount { get; private set; }

    /// <summary>The number of shards that were deleted or replaced, but that some workers still have.</summary>
    public int RetiringShardCount { get; private set; }

    /// <summary>The total number of replicas of the shards that serve requests.</summary>
    public int ReplicaCount { get; private set; }

    /// <summary>The highest replica count of any worker.</summary>
    public int MaxReplicasPerWorker { get; private set; }

    /// <summary>The lowest replica count of any serving worker, not counting search-only workers.</summary>
    public int MinReplicasPerWorker { get; private set; }

    /// <summary>The total number of vectors on all workers.</summary>
    public long VectorCount { get; private set; }

    /// <summary>The total query rate of all workers, in thousandths of a query per second.</summary>
    public long MilliQueriesPerSecond { get; private set; }

    /// <summary>The longest time since a healthy worker's last heartbeat, by the cluster clock.</summary>
    public long LongestSilenceMs { get; private set; }

    /// <summary>Computes the totals in one pass over the workers and shards.</summary>
    public static StateSummary Of(PlacementSnapshot snapshot)
    {
        var summary = new StateSummary
        {
            WorkerCounts = snapshot.Workers.Values
                .GroupBy(worker => (worker.State, worker.Healthy))
                .ToImmutableDictionary(group => group.Key, group => group.Count()),
        };
        summary.CountWorkers(snapshot);
        summary.CountShards(snapshot);
        return summary;
    }

    private void CountWorkers(PlacementSnapshot snapshot)
    {
        var minReplicas = int.MaxValue;
        foreach (var worker in snapshot.Workers.Values)
        {
            MaxReplicasPerWorker = Math.Max(MaxReplicasPerWorker, worker.Shards.Count);

            // Some workers count each replica, and others send only their total.
            var counted = worker.ShardLoads.IsEmpty ? null : WorkerSize.Of(snapshot, worker);
            VectorCount += counted?.Vectors ?? worker.Load.VectorCount;
            MilliQueriesPerSecond += worker.Load.MilliQueriesPerSecond;
            if (worker.IsSuspect)
            {
                SuspectWorkerCount++;
            }

            if (worker.Healthy)
            {
                LongestSilenceMs = Math.Max(LongestSilenceMs, snapshot.ClockUnixMs - worker.LastHeartbeatUnixMs);
            }

            if (worker is { IsServing: true, IsSearchOnly: false })
            {
                minReplicas = Math.Min(minReplicas, worker.Shards.Count);
            }
        }

        var hasServingWorker = minReplicas != int.MaxValue;
        MinReplicasPerWorker = hasServingWorker ? minReplicas : 0;
    }

    private void CountShards(PlacementSnapshot snapshot)
    {
        foreach (var shard in snapshot.Shards.Values)
        {
            if (shard.Retiring)
            {
                RetiringShardCount++;
            }
            else if (!shard.IsForming)
            {
                ReplicaCount += shard.Replicas.Length;
            }
        }
    }
}
