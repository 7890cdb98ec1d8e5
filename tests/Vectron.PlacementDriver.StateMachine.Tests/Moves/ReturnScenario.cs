using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Tests.Moves;

/// <summary>
/// One written shard on four workers that can return. Worker 1 was a founder and has left, so the shard is on workers
/// 2 to 4, and worker 2 leads it. Worker 1 still runs its old replica, because it ignores an empty list.
/// </summary>
internal sealed class ReturnScenario
{
    public ReturnScenario(params ulong[] withoutRejoin)
    {
        var settings = MoveTestCluster.Settings with { ShardsPerCollection = 1, RouteGraceMs = 0 };
        (Cluster, Workers) = MoveTestCluster.CreateWithRejoin(workerCount: 4, settings, withoutRejoin);
        BeforeLeaving = Cluster.Current;
        Move(from: 1, to: 4);
    }

    public TestCluster Cluster { get; }

    public SimulatedWorkers Workers { get; }

    /// <summary>The state while the shard was still on its founders.</summary>
    public PlacementSnapshot BeforeLeaving { get; }

    public Shard Shard => Cluster.Shard(1);

    public CommandOutcome Start(ulong from, ulong to) => Cluster.Apply(new MoveReplica(1, from, to));

    public void Move(ulong from, ulong to)
    {
        Start(from, to).Message.Should().BeEmpty();
        Finish();
        Shard.Replicas.Should().Contain(to).And.NotContain(from);
    }

    public void Finish() => Workers.RunUntil(() => Shard.Move is null);

    public void RunUntil(MovePhase phase) => Workers.RunUntil(() => Shard.Move!.Phase == phase);

    /// <summary>A heartbeat of the replica with this node id.</summary>
    public RecordHeartbeat CreateHeartbeat(ulong nodeId, ulong index = 0, ulong leader = 0, ulong[]? members = null) =>
        MoveScenario.CreateHeartbeat(NodeId.GetWorkerId(nodeId), Shard.Epoch, index, leader) with
        {
            Nodes = NodeId.IsPlain(nodeId) ? null : [new ShardNodeReport(1, nodeId)],
            Memberships = members is null ? [] : [new(1, Workers[1].ConfigChangeId, [.. members])],
        };
}
