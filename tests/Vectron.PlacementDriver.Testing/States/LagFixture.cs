using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Testing.States;

/// <summary>
/// Four workers with full snapshots, and a shard on workers 1, 2 and 3. Worker 2 leads, and all are at index 500.
/// </summary>
internal sealed class LagFixture
{
    public LagFixture(int featureLevel = FeatureLevels.Newest)
    {
        Cluster = TestCluster.WithWorkers(0, new ClusterSettings { ShardsPerCollection = 1 }, featureLevel);
        Cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        for (var id = 1UL; id <= 4; id++)
        {
            Restart(id);
        }

        Cluster.CreateCollection("docs");
        Report(index: 0, 1, 2, 3);
        Report(index: 500, 1, 2, 3);
    }

    public TestCluster Cluster { get; }

    /// <summary>The leader that reports name.</summary>
    public ulong LeaderId { get; set; } = 2;

    public PlacementSnapshot State => Cluster.Current;

    public Shard Shard => Cluster.Shard(1);

    public Replica Third => State.GetReplica(Shard, 3);

    public IEnumerable<ulong> RouteTargets => ShardRouter.GetRoute(State, Shard).Targets.Select(worker => worker.Id);

    /// <summary>Worker 3 restarts and misses 300 writes. It names the leader, but reports no index.</summary>
    public static LagFixture WithThirdBehind(int featureLevel = FeatureLevels.Newest)
    {
        var fixture = new LagFixture(featureLevel);
        fixture.Restart(3);
        fixture.Round(groupIndex: 800, thirdIndex: 0);
        return fixture;
    }

    public void Restart(ulong id)
    {
        Cluster.Register((int)id, "", WorkerCapability.FullSnapshots);
        Cluster.SendHeartbeat(id);
    }

    public RecordHeartbeat CreateHeartbeat(ulong id, ulong index) =>
        MoveScenario.CreateHeartbeat(id, Shard.Epoch, index, LeaderId);

    public void Report(ulong index, params ulong[] workerIds)
    {
        foreach (var id in workerIds)
        {
            Cluster.Apply(CreateHeartbeat(id, index)).IsAccepted.Should().BeTrue();
        }
    }

    /// <summary>Lets time pass. Then workers 1 and 2 report one index, and worker 3 another.</summary>
    public void Round(ulong groupIndex, ulong thirdIndex, long afterMs = 5_000)
    {
        Cluster.UnixMs += afterMs;
        Report(groupIndex, 1, 2);
        Report(thirdIndex, 3);
    }

    public bool IsSteady(RecordHeartbeat heartbeat) =>
        SteadyHeartbeat.Evaluate(State, heartbeat, bufferedWorker: null, Cluster.UnixMs) is not null;
}
