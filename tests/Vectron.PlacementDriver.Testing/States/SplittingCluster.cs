using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.Testing.States;

/// <summary>A cluster of three workers that each hold every shard. Tests control what the workers report.</summary>
internal sealed class SplittingCluster
{
    public SplittingCluster(int shardCount = 1, string capability = WorkerCapability.Split, ClusterSettings? settings = null)
    {
        Cluster = TestCluster.WithWorkers(0, settings ?? new ClusterSettings { ShardsPerCollection = shardCount, SplitVectors = 1_000 });
        for (var number = 1; number <= 3; number++)
        {
            Cluster.Register(number, "", capability);
            Cluster.SendHeartbeat((ulong)number);
        }

        Cluster.Apply(new UpdateSettings([new SettingValue("gateways_fan_out", 1)]));
        Cluster.CreateCollection("docs").IsAccepted.Should().BeTrue();
        SendAllHeartbeats();
    }

    public TestCluster Cluster { get; }

    /// <summary>The vector count that all replicas report for a shard, unless that is forming.</summary>
    public Func<ulong, long> GetVectorCount { get; set; } = _ => 5_000;

    /// <summary>How many vectors fewer a worker reports for a shard.</summary>
    public Func<ulong, Shard, long> CountLostVectors { get; set; } = (_, _) => 0;

    /// <summary>The applied index that a worker reports for a shard.</summary>
    public Func<ulong, Shard, ulong> GetIndex { get; set; } = (_, _) => 1;

    /// <summary>The disk usage that all workers report.</summary>
    public int DiskPercent { get; set; }

    /// <summary>Whether new shards report that they have caught up with their origins.</summary>
    public bool AreNewShardsCaughtUp { get; set; }

    /// <summary>
    /// Given an origin, returns the epoch at which it was sealed, as reported by the new shards. 0 means that they
    /// report no seal yet.
    /// </summary>
    public Func<Shard, ulong> GetSealedEpoch { get; set; } = _ => 0;

    /// <summary>Workers that send no heartbeats.</summary>
    public SortedSet<ulong> SilentWorkerIds { get; } = [];

    public ImmutableArray<ulong> RoutedShardIds => Cluster.Current.Collections["docs"].Routes.ShardIds;

    public ShardReshape? Reshape => Cluster.Current.Reshapes.Values.SingleOrDefault();

    /// <summary>
    /// Sends a heartbeat from each worker. Each heartbeat matches the worker's assignment list, and reports the first
    /// replica of each shard as the leader.
    /// </summary>
    public void SendAllHeartbeats()
    {
        Cluster.UnixMs += 5_000;
        foreach (var id in Cluster.Current.Workers.Keys.Where(workerId => !SilentWorkerIds.Contains(workerId)))
        {
            var worker = Cluster.Worker(id);
            ImmutableArray<Shard> hostedShards = [.. worker.Shards.Select(Cluster.Shard)];
            Cluster.Apply(TestCluster.Heartbeat(id) with
            {
                RunningShards = [.. worker.Shards],
                Leaders = [.. hostedShards.Select(shard => new ShardLeaderReport(shard.Id, shard.BootstrapMembers[0]))],
                Load = WorkerLoad.None with { DiskMilliPercent = DiskPercent * 1_000 },
                Progress =
                    [.. hostedShards.Select(each => new ShardProgressReport(each.Id, GetIndex(id, each), each.Epoch))],
                ShardLoads = [.. hostedShards.Select(shard => new ShardLoad(shard.Id, Count(id, shard), 0))],
                Origins = [.. hostedShards.Where(shard => shard.BootstrapMembers[0] == id).SelectMany(shard => shard.Origins.Select(origin =>
                    new OriginReport(shard.Id, origin, AreNewShardsCaughtUp, GetSealedEpoch(Cluster.Shard(origin)))))],
            }).IsAccepted.Should().BeTrue();
        }
    }

    /// <summary>The splits and merges that the driver would start now.</summary>
    public ImmutableArray<ReshapeStart> PlanReshapes()
    {
        Scrub();
        return ReshapePlanner.Plan(Cluster.Current, LoadMap.Of(Cluster.Current));
    }

    /// <summary>Records a clean scrub of every routed shard that has no mark.</summary>
    public void Scrub()
    {
        var result = new ScrubResult(Cluster.Current.Revision, 1, [], []);
        var shards = RoutedShardIds.Select(Cluster.Shard).Where(shard => shard.CopyRecords is null);
        Cluster.Apply(new RecordScrub(
            [.. shards.Select(shard => new ScrubbedShard(shard.Id, shard.Epoch, shard.Replicas, [], result))]));
    }

    /// <summary>Starts the planned splits and merges.</summary>
    public void StartPlannedReshapes()
    {
        SendAllHeartbeats();
        var plan = PlanReshapes();
        plan.Should().NotBeEmpty();
        Cluster.Apply(new StartReshapes(plan)).Should().Be(CommandOutcome.Accepted((ulong)plan.Length));
    }

    /// <summary>Lets the new shards catch up, and every worker report that, so that the origins are sealed.</summary>
    public void CatchUp()
    {
        AreNewShardsCaughtUp = true;
        SendAllHeartbeats();
        if (Reshape!.Phase == ReshapePhase.Copying)
        {
            SendAllHeartbeats();
        }
    }

    /// <summary>Completes the running split or merge.</summary>
    public void FinishReshape()
    {
        AreNewShardsCaughtUp = true;
        GetSealedEpoch = origin => origin.Sealed ? origin.Epoch : 0;
        for (var i = 0; i < 4; i++)
        {
            SendAllHeartbeats();
        }

        Reshape.Should().BeNull();
    }

    // The first successor gets what cannot be shared evenly.
    private long Count(ulong workerId, Shard shard)
    {
        var lost = CountLostVectors(workerId, shard);
        if (!Cluster.Current.Reshapes.TryGetValue(shard.ReshapeId, out var reshape) || !shard.IsForming)
        {
            return GetVectorCount(shard.Id) - lost;
        }

        var (share, rest) = Math.DivRem(reshape.Origins.Sum(GetVectorCount), reshape.Successors.Length);
        return share + (shard.Id == reshape.Successors[0] ? rest : 0) - lost;
    }
}
