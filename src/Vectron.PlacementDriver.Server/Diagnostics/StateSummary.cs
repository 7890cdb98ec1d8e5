using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>Sizes and loads of one state. The state's health is in <see cref="Domain.Health.HealthReport"/>.</summary>
internal sealed record StateSummary
{
    /// <summary>Workers by state and by whether their heartbeats arrive in time; combinations without workers are absent.</summary>
    public required ImmutableDictionary<(WorkerState State, bool Healthy), int> Workers { get; init; }

    /// <summary>Workers whose heartbeats arrive in time.</summary>
    public int HealthyWorkers => Workers.Where(count => count.Key.Healthy).Sum(count => count.Value);

    /// <summary>Shards of deleted collections.</summary>
    public int RetiringShards { get; private set; }

    /// <summary>Replicas of the shards that serve requests.</summary>
    public int Replicas { get; private set; }

    /// <summary>Most replicas on one worker.</summary>
    public int MaxReplicas { get; private set; }

    /// <summary>Fewest replicas on a serving worker, not counting search-only workers.</summary>
    public int FewestReplicas { get; private set; }

    /// <summary>Vectors on all workers.</summary>
    public long Vectors { get; private set; }

    /// <summary>The total query rate of all workers, in thousandths of a query per second.</summary>
    public long MilliQueriesPerSecond { get; private set; }

    /// <summary>The longest silence of a healthy worker, in cluster time.</summary>
    public long LongestSilenceMs { get; private set; }

    /// <summary>Computes the totals in one pass over the workers and shards.</summary>
    public static StateSummary Of(PlacementSnapshot snapshot)
    {
        var summary = new StateSummary
        {
            Workers = snapshot.Workers.Values
                .GroupBy(worker => (worker.State, worker.Healthy))
                .ToImmutableDictionary(group => group.Key, group => group.Count()),
        };
        summary.CountWorkers(snapshot);
        summary.CountShards(snapshot);
        return summary;
    }

    private void CountWorkers(PlacementSnapshot snapshot)
    {
        var fewest = int.MaxValue;
        foreach (var worker in snapshot.Workers.Values)
        {
            MaxReplicas = Math.Max(MaxReplicas, worker.Shards.Count);
            Vectors += worker.Load.VectorCount;
            MilliQueriesPerSecond += worker.Load.MilliQueriesPerSecond;
            if (worker.Healthy)
            {
                LongestSilenceMs = Math.Max(LongestSilenceMs, snapshot.ClockUnixMs - worker.LastHeartbeatUnixMs);
            }

            if (worker is { IsServing: true, IsSearchOnly: false })
            {
                fewest = Math.Min(fewest, worker.Shards.Count);
            }
        }

        FewestReplicas = fewest == int.MaxValue ? 0 : fewest;
    }

    private void CountShards(PlacementSnapshot snapshot)
    {
        foreach (var shard in snapshot.Shards.Values)
        {
            if (shard.Retiring)
            {
                RetiringShards++;
            }
            else if (!shard.IsForming)
            {
                Replicas += shard.Replicas.Length;
            }
        }
    }
}
