using Vectron.PlacementDriver.Domain.Freezing;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Domain.Workers.Replicas;

namespace Vectron.PlacementDriver.Domain.Tests.Workers;

public sealed class SteadyHeartbeatTests
{
    private const ulong Sender = 2;

    public static TheoryData<string> Changes { get; } =
        [.. ChangesByName.Keys];

    private static Dictionary<string, Action<TestCluster>> ChangesByName => new()
    {
        ["the cluster is frozen"] = cluster => cluster.Do(new DeclareRestore("tape 7")),
        ["it registered again"] = cluster => cluster.Register((int)Sender),
        ["another replica registered again and may have missed writes"] = cluster =>
        {
            cluster.Do(Beat() with { WorkerId = 1, Progress = [new ShardProgressReport(1, 7, 1)] });
            cluster.Register(1);
        },
        ["it was silent"] = cluster => cluster.Silence(Sender),
        ["it is in maintenance"] = cluster => cluster.Do(new SetWorkerMaintenance(Sender, cluster.UnixMs + 60_000)),
        ["its disk was lost"] = cluster => cluster.Do(new DeclareDiskLost(Sender)),
        ["its shard retires"] = cluster => cluster.Delete("docs"),
        ["its shard moves"] = cluster =>
        {
            cluster.Register(4);
            cluster.Beat(4);
            cluster.Do(new StartMoves([new MoveStart(1, MoveKind.Drain, 3, 4, cluster.Shard(1).Epoch, CodedMessage.Empty)]));
            cluster.Shard(1).IsMoving.Should().BeTrue();
        },
    };

    [Fact]
    public void Evaluate_UnchangedReport_ReturnsTheWorkerWithTheNewTimeAndLoad()
    {
        var cluster = ClusterWithLeader();
        var load = WorkerLoad.None with { VectorCount = 7 };

        var evaluated = SteadyHeartbeat.Evaluate(cluster.Current, Beat() with { Load = load }, heard: null, cluster.UnixMs + 5_000);

        evaluated!.LastHeartbeatUnixMs.Should().Be(cluster.UnixMs + 5_000);
        evaluated.Load.Should().Be(load);
        evaluated.DiffersOnlyInHeartbeatData(cluster.Worker(Sender)).Should().BeTrue();
    }

    [Theory]
    [MemberData(nameof(Changes))]
    public void Evaluate_AfterAStateChange_IsNotSteady(string change)
    {
        var cluster = ClusterWithLeader();
        IsSteady(cluster, Beat()).Should().BeTrue();

        ChangesByName[change](cluster);

        IsSteady(cluster, Beat()).Should().BeFalse();
    }

    [Fact]
    public void Evaluate_ChangedReport_IsNotSteady()
    {
        var cluster = ClusterWithLeader();

        IsSteady(cluster, Beat() with { RunningShards = [] }).Should().BeFalse("a replica stopped");
        IsSteady(cluster, Beat() with { Leaders = [new ShardLeaderReport(1, Sender)] }).Should().BeFalse("the worker reports a different leader");
        IsSteady(cluster, Beat() with { Leaders = [] }).Should().BeFalse("the worker no longer reports a leader");
        IsSteady(cluster, Beat() with { RunningShards = [1, 99] }).Should().BeFalse("the worker runs an unknown shard");
        IsSteady(cluster, Beat() with { WorkerId = 99 }).Should().BeFalse("no worker has this id");
    }

    [Fact]
    public void Evaluate_BelowTheFeatureLevel_IsNotSteady()
    {
        var cluster = ClusterWithLeader(FeatureLevels.First);

        IsSteady(cluster, Beat()).Should().BeFalse();
    }

    [Fact]
    public void Evaluate_ShardWithoutALeader_IsNotSteady()
    {
        var cluster = TestCluster.WithOneShard();
        cluster.Do(Beat() with { Leaders = [] });

        IsSteady(cluster, Beat() with { Leaders = [] }).Should().BeFalse();
    }

    [Fact]
    public void RecordSteadyBeats_SkipsAWorkerThatHasANewerHeartbeat()
    {
        var cluster = ClusterWithLeader();
        var heardUnixMs = cluster.UnixMs + 5_000;
        cluster.UnixMs += 10_000;
        cluster.Do(Beat() with { WorkerId = 3 });
        var worker3Before = cluster.Worker(3);

        cluster.Do(new RecordSteadyBeats(
            cluster.UnixMs,
            [Sender, 3],
            [5_000, 5_000],
            [new RenewedLoad(Sender) { ShardLoads = [new ShardLoad(1, 9, 0), new ShardLoad(99, 9, 0)], Indexes = [new ReplicaIndex(1, 8)] }]));

        var renewed = cluster.Worker(Sender);
        renewed.LastHeartbeatUnixMs.Should().Be(heardUnixMs);
        renewed.ShardLoads.Should().Equal(new ShardLoad(1, 9, 0));
        renewed.Indexes!.Value.Should().Equal(new ReplicaIndex(1, 8));
        cluster.Worker(3).Should().BeSameAs(worker3Before);
    }

    [Fact]
    public void RecordSteadyBeats_SkipsAnUnhealthyWorker()
    {
        var cluster = ClusterWithLeader();
        cluster.Silence(Sender);

        cluster.Do(new RecordSteadyBeats(cluster.UnixMs, [Sender], [0], []));

        cluster.Worker(Sender).Healthy.Should().BeFalse();
        cluster.Worker(Sender).LastHeartbeatUnixMs.Should().BeLessThan(cluster.UnixMs);
    }

    private static TestCluster ClusterWithLeader(int featureLevel = FeatureLevels.Newest)
    {
        var cluster = TestCluster.WithOneShard(featureLevel: featureLevel);
        cluster.ReportLeaders();
        return cluster;
    }

    private static RecordHeartbeat Beat() => TestCluster.Heartbeat(Sender) with
    {
        RunningShards = [1],
        Leaders = [new ShardLeaderReport(1, 1)],
    };

    private static bool IsSteady(TestCluster cluster, RecordHeartbeat heartbeat) =>
        SteadyHeartbeat.Evaluate(cluster.Current, heartbeat, heard: null, cluster.UnixMs) is not null;
}
