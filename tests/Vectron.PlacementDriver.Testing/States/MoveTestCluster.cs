using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Testing.States;

/// <summary>Builds a cluster with simulated workers that run their assigned shards.</summary>
internal static class MoveTestCluster
{
    public static ClusterSettings Settings { get; } = new() { ShardsPerCollection = 8, DownAfterMs = 60_000 };

    /// <summary>
    /// Creates workers 1 to <paramref name="workerCount"/> and the collection "docs", and waits until its shards have
    /// leaders.
    /// </summary>
    public static (TestCluster Cluster, SimulatedWorkers Workers) Create(int workerCount, ClusterSettings? settings = null)
    {
        var cluster = TestCluster.WithWorkers(workerCount, settings ?? Settings);
        cluster.CreateCollection("docs").IsAccepted.Should().BeTrue();
        return (cluster, new SimulatedWorkers(cluster).Bootstrap());
    }

    /// <summary>The capabilities of a worker that can return to a shard.</summary>
    public static string[] Rejoin => [WorkerCapability.FullSnapshots, WorkerCapability.Rejoin];

    /// <summary>
    /// Like <see cref="Create"/>, but copies must be proven, and all workers announce full snapshots. They can also
    /// return to shards, except for the given ones.
    /// </summary>
    public static (TestCluster Cluster, SimulatedWorkers Workers) CreateWithRejoin(
        int workerCount, ClusterSettings? settings = null, params ulong[] except)
    {
        var cluster = TestCluster.WithWorkers(0, settings ?? Settings);
        cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        foreach (var number in Enumerable.Range(1, workerCount))
        {
            var capabilities = except.Contains((ulong)number) ? [WorkerCapability.FullSnapshots] : Rejoin;
            cluster.SendHeartbeat(cluster.Register(number, "", capabilities).Id);
        }

        cluster.CreateCollection("docs").IsAccepted.Should().BeTrue();
        return (cluster, new SimulatedWorkers(cluster) { Capabilities = Rejoin }.Bootstrap());
    }

    /// <summary>
    /// Asserts that all moves are finished, all shards are fully replicated, and each shard's Raft group matches
    /// the driver's state.
    /// </summary>
    public static void ShouldBeHealthy(this TestCluster cluster, SimulatedWorkers workers)
    {
        workers.Violations.Should().BeEmpty();
        cluster.Current.MovingShards.Should().BeEmpty();
        cluster.Current.MisreplicatedShards.Should().BeEmpty();
        foreach (var shard in cluster.Current.Shards.Values)
        {
            shard.Replicas.Should().OnlyContain(id => cluster.Worker(id).IsServing);
            shard.Published.Should().BeNull();
            workers[shard.Id].Members.Should().BeEquivalentTo(shard.Replicas);
            // Workers without assigned shards are skipped. They ignore their empty assignment list, so they keep
            // running the last shard that they had.
            workers[shard.Id].RunningWorkers.Where(id => !workers.DeadWorkers.Contains(id) && !cluster.Worker(id).Shards.IsEmpty)
                .Should().BeSubsetOf(shard.Replicas);
        }
    }

    /// <summary>Returns the lowest and the highest replica count among serving workers that are not draining.</summary>
    public static (int Fewest, int Most) GetReplicaCountRange(this TestCluster cluster)
    {
        var replicaCounts = cluster.Current.Workers.Values.Where(worker => worker.IsServing && !worker.IsDraining).Select(worker => worker.Shards.Count).ToArray();
        return (replicaCounts.Min(), replicaCounts.Max());
    }
}
