using System.Collections.Immutable;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.SplitMerge;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Tests.SplitMerge;

/// <summary>Three workers that hold every shard. Tests control what the workers report.</summary>
internal sealed class SplittingCluster
{
    public SplittingCluster(int shards = 1, string capability = WorkerCapability.Split, ClusterSettings? settings = null)
    {
        Cluster = TestCluster.WithWorkers(0, settings ?? new ClusterSettings { ShardsPerCollection = shards, SplitVectors = 1_000 });
        for (var number = 1; number <= 3; number++)
        {
            Cluster.Register(number, "", capability);
            Cluster.Beat((ulong)number);
        }

        Cluster.Create("docs").IsAccepted.Should().BeTrue();
        HeartbeatAll();
    }

    public TestCluster Cluster { get; }

    /// <summary>The vector count that all replicas report for a shard.</summary>
    public Func<ulong, long> VectorsOf { get; set; } = _ => 5_000;

    /// <summary>Whether new shards report that they have caught up with their origins.</summary>
    public bool Following { get; set; }

    /// <summary>The epoch at which new shards report their origin as sealed.</summary>
    public Func<Shard, ulong> SealedEpochOf { get; set; } = _ => 0;

    /// <summary>Workers that send no heartbeats.</summary>
    public SortedSet<ulong> Silent { get; } = [];

    public ImmutableArray<ulong> Routes => Cluster.Current.Collections["docs"].Routes.ShardIds;

    public ShardReshape? Reshape => Cluster.Current.Reshapes.Values.SingleOrDefault();

    /// <summary>
    /// Sends a heartbeat from each worker. Each heartbeat matches the worker's assignment list, and reports the first
    /// replica of each shard as the leader.
    /// </summary>
    public void HeartbeatAll()
    {
        Cluster.UnixMs += 5_000;
        foreach (var id in Cluster.Current.Workers.Keys.Where(workerId => !Silent.Contains(workerId)))
        {
            var worker = Cluster.Worker(id);
            ImmutableArray<Shard> hosted = [.. worker.Shards.Select(Cluster.Shard)];
            Cluster.Do(TestCluster.Heartbeat(id) with
            {
                RunningShards = [.. worker.Shards],
                Leaders = [.. hosted.Select(shard => new ShardLeaderReport(shard.Id, shard.BootstrapMembers[0]))],
                Progress = [.. hosted.Select(shard => new ShardProgressReport(shard.Id, 1, shard.Epoch))],
                ShardLoads = [.. hosted.Select(shard => new ShardLoad(shard.Id, VectorsOf(shard.Id), 0))],
                Origins = [.. hosted.Where(shard => shard.BootstrapMembers[0] == id).SelectMany(shard => shard.Origins.Select(origin =>
                    new OriginReport(shard.Id, origin, Following, SealedEpochOf(Cluster.Shard(origin)))))],
            }).IsAccepted.Should().BeTrue();
        }
    }

    /// <summary>The splits and merges that the driver would start now.</summary>
    public ImmutableArray<ReshapeStart> Plan() => ReshapePlanner.Plan(Cluster.Current, LoadMap.Of(Cluster.Current));

    /// <summary>Starts the planned splits and merges.</summary>
    public void Begin()
    {
        HeartbeatAll();
        var plan = Plan();
        plan.Should().NotBeEmpty();
        Cluster.Do(new StartReshapes(plan)).Should().Be(CommandOutcome.Accepted((ulong)plan.Length));
    }

    /// <summary>Completes the running split or merge.</summary>
    public void Finish()
    {
        Following = true;
        SealedEpochOf = origin => origin.Sealed ? origin.Epoch : 0;
        for (var i = 0; i < 4; i++)
        {
            HeartbeatAll();
        }

        Reshape.Should().BeNull();
    }
}
