using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Tests.Workers;

/// <summary>A heartbeat is steady if it changes nothing important. It then needs no log entry of its own.</summary>
public sealed class SteadyHeartbeatTests
{
    private const ulong SenderId = 2;

    public static TheoryData<string> StateChangeNames { get; } =
        [.. StateChangesByName.Keys];

    private static Dictionary<string, Action<TestCluster>> StateChangesByName => new()
    {
        ["the cluster is frozen"] = cluster => cluster.Apply(new DeclareRestore("backup 7")),
        ["the worker registered again"] = cluster => cluster.Register((int)SenderId),
        ["another worker of the shard registered again at level 4"] = cluster =>
        {
            cluster.Machine.Restore(cluster.Current with { FeatureLevel = Level4.ProvenRemovals });
            cluster.Apply(CreateHeartbeat() with { WorkerId = 1, Progress = [new ShardProgressReport(1, 7, 1)] });
            cluster.Register(1);
        },
        ["the worker was silent"] = cluster => cluster.MarkUnhealthy(SenderId),
        ["the worker is in maintenance"] = cluster => cluster.Apply(new SetWorkerMaintenance(SenderId, cluster.UnixMs + 60_000)),
        ["the worker's disk was lost"] = cluster => cluster.Apply(new DeclareDiskLost(SenderId) { Force = true }),
        ["the shard's collection was deleted"] = cluster => cluster.DeleteCollection("docs"),
        ["the shard is being moved"] = cluster =>
        {
            cluster.Register(4);
            cluster.SendHeartbeat(4);
            cluster.Apply(new StartMoves([new MoveStart(1, MoveKind.Drain, 3, 4, cluster.Shard(1).Epoch, CodedMessage.Empty)]));
            cluster.Shard(1).IsMoving.Should().BeTrue();
        },
    };

    [Fact]
    public void Evaluate_UnchangedReport_ReturnsTheWorkerWithTheNewTimeAndLoad()
    {
        var cluster = CreateClusterWithShardLeader();
        var load = WorkerLoad.None with { VectorCount = 7 };

        var updatedWorker = SteadyHeartbeat.Evaluate(cluster.Current, CreateHeartbeat() with { Load = load }, bufferedWorker: null, cluster.UnixMs + 5_000);

        updatedWorker!.LastHeartbeatUnixMs.Should().Be(cluster.UnixMs + 5_000);
        updatedWorker.Load.Should().Be(load);
        updatedWorker.DiffersOnlyInHeartbeatData(cluster.Worker(SenderId)).Should().BeTrue();
    }

    [Theory]
    [MemberData(nameof(StateChangeNames))]
    public void Evaluate_AfterAStateChange_IsNotSteady(string changeName)
    {
        var cluster = CreateClusterWithShardLeader();
        IsSteady(cluster, CreateHeartbeat()).Should().BeTrue();

        StateChangesByName[changeName](cluster);

        IsSteady(cluster, CreateHeartbeat()).Should().BeFalse();
    }

    [Fact]
    public void Evaluate_ChangedReport_IsNotSteady()
    {
        var cluster = CreateClusterWithShardLeader();

        IsSteady(cluster, CreateHeartbeat() with { RunningShards = [] }).Should().BeFalse("a replica stopped");
        IsSteady(cluster, CreateHeartbeat() with { Leaders = [new ShardLeaderReport(1, SenderId)] }).Should().BeFalse("the worker reports a different leader");
        IsSteady(cluster, CreateHeartbeat() with { Leaders = [] }).Should().BeFalse("the worker no longer reports a leader");
        IsSteady(cluster, CreateHeartbeat() with { RunningShards = [1, 99] }).Should().BeFalse("the worker runs an unknown shard");
        IsSteady(cluster, CreateHeartbeat() with { WorkerId = 99 }).Should().BeFalse("no worker has this id");
    }

    [Fact]
    public void Evaluate_BelowTheRequiredFeatureLevel_IsNotSteady()
    {
        var cluster = CreateClusterWithShardLeader(FeatureLevels.First);

        IsSteady(cluster, CreateHeartbeat()).Should().BeFalse();
    }

    [Fact]
    public void Evaluate_ShardWithoutALeader_IsNotSteady()
    {
        var cluster = TestCluster.WithOneShard();
        cluster.Apply(CreateHeartbeat() with { Leaders = [] });

        IsSteady(cluster, CreateHeartbeat() with { Leaders = [] }).Should().BeFalse();
    }

    [Fact]
    public void RecordSteadyHeartbeats_WorkerWithANewerHeartbeat_IsSkipped()
    {
        var cluster = CreateClusterWithShardLeader();
        var heartbeatUnixMs = cluster.UnixMs + 5_000;
        cluster.UnixMs += 10_000;
        cluster.Apply(CreateHeartbeat() with { WorkerId = 3 });
        var worker3Before = cluster.Worker(3);

        cluster.Apply(new RecordSteadyBeats(
            cluster.UnixMs,
            [SenderId, 3],
            [5_000, 5_000],
            [new WorkerLoadUpdate(SenderId) { ShardLoads = [new ShardLoad(1, 9, 0), new ShardLoad(99, 9, 0)], Indexes = [new ReplicaIndex(1, 8)] }]));

        var updatedWorker = cluster.Worker(SenderId);
        updatedWorker.LastHeartbeatUnixMs.Should().Be(heartbeatUnixMs);
        updatedWorker.ShardLoads.Should().Equal(new ShardLoad(1, 9, 0));
        updatedWorker.Indexes!.Value.Should().Equal(new ReplicaIndex(1, 8));
        cluster.Worker(3).Should().BeSameAs(worker3Before);
    }

    [Fact]
    public void RecordSteadyHeartbeats_UnhealthyWorker_IsSkipped()
    {
        var cluster = CreateClusterWithShardLeader();
        cluster.MarkUnhealthy(SenderId);

        cluster.Apply(new RecordSteadyBeats(cluster.UnixMs, [SenderId], [0], []));

        cluster.Worker(SenderId).Healthy.Should().BeFalse();
        cluster.Worker(SenderId).LastHeartbeatUnixMs.Should().BeLessThan(cluster.UnixMs);
    }

    private static TestCluster CreateClusterWithShardLeader(int featureLevel = FeatureLevels.Newest)
    {
        var cluster = TestCluster.WithOneShard(featureLevel: featureLevel);
        cluster.ReportLeaders();
        return cluster;
    }

    private static RecordHeartbeat CreateHeartbeat() => TestCluster.Heartbeat(SenderId) with
    {
        RunningShards = [1],
        Leaders = [new ShardLeaderReport(1, 1)],
    };

    private static bool IsSteady(TestCluster cluster, RecordHeartbeat heartbeat) =>
        SteadyHeartbeat.Evaluate(cluster.Current, heartbeat, bufferedWorker: null, cluster.UnixMs) is not null;
}
