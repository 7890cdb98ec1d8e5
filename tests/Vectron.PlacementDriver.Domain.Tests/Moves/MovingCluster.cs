using Vectron.PlacementDriver.Domain.Settings;

namespace Vectron.PlacementDriver.Domain.Tests.Moves;

/// <summary>Builds a cluster with simulated workers that run their assigned shards.</summary>
internal static class MovingCluster
{
    public static ClusterSettings Settings { get; } = new() { ShardsPerCollection = 8, DownAfterMs = 60_000 };

    /// <summary>
    /// Creates workers 1 to <paramref name="workers"/> and the collection "docs", and waits until its shards have
    /// leaders.
    /// </summary>
    public static (TestCluster Cluster, HonestWorkers Workers) Create(int workers, ClusterSettings? settings = null)
    {
        var cluster = TestCluster.WithWorkers(workers, settings ?? Settings);
        cluster.Create("docs").IsAccepted.Should().BeTrue();
        return (cluster, new HonestWorkers(cluster).Bootstrap());
    }

    /// <summary>
    /// Asserts that all moves are finished, all shards are fully replicated, and the groups match the driver's state.
    /// </summary>
    public static void ShouldBeHealthy(this TestCluster cluster, HonestWorkers workers)
    {
        workers.Violations.Should().BeEmpty();
        cluster.Current.MovingShards.Should().BeEmpty();
        cluster.Current.MisreplicatedShards.Should().BeEmpty();
        foreach (var shard in cluster.Current.Shards.Values)
        {
            shard.Replicas.Should().OnlyContain(id => cluster.Worker(id).IsServing);
            shard.Published.Should().BeNull();
            workers[shard.Id].Members.Should().BeEquivalentTo(shard.Replicas);
            // Workers ignore an empty list, so a worker keeps running its last shard.
            workers[shard.Id].Running.Where(id => !workers.Dead.Contains(id) && !cluster.Worker(id).Shards.IsEmpty)
                .Should().BeSubsetOf(shard.Replicas);
        }
    }

    /// <summary>The fewest and the most replicas on any serving worker that is not draining.</summary>
    public static (int Fewest, int Most) Spread(this TestCluster cluster)
    {
        var loads = cluster.Current.Workers.Values.Where(worker => worker.IsServing && !worker.IsDraining).Select(worker => worker.Shards.Count).ToArray();
        return (loads.Min(), loads.Max());
    }
}
