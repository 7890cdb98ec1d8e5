using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;

namespace Vectron.PlacementDriver.Planning.Tests.Copies;

/// <summary>Tests which workers a running scrub spares while another one is away.</summary>
public sealed class NeededWorkersTests
{
    private TestCluster cluster = CreateCluster(replicas: 3);

    private IEnumerable<ulong> NeededIds => NeededWorkers.Find(cluster.Current);

    [Fact]
    public void StoppedWorker_MakesItsPeersNeeded_UntilItTakesPartAgain()
    {
        NeededIds.Should().BeEmpty();

        cluster.Apply(new MarkWorkersSuspect([new SilentWorker(3, cluster.UnixMs)]));
        NeededIds.Should().Equal([1, 2], "worker 3 is suspect");

        cluster.MarkUnhealthy(3);
        NeededIds.Should().Equal([1, 2], "worker 3 is silent");

        cluster.Register(3);
        NeededIds.Should().Equal([1, 2], "worker 3 has sent no heartbeat yet");

        cluster.SendHeartbeat(3);
        NeededIds.Should().Equal([1, 2], "worker 3 does not run the shard yet");

        cluster.UnixMs += 60_000;
        Report(3, leaderId: 0, index: 0);
        NeededIds.Should().Equal([1, 2], "worker 3 is opening the shard");

        Report(3, leaderId: 1);
        NeededIds.Should().BeEmpty();
    }

    [Theory]
    [InlineData(2, 1, 1)]
    [InlineData(3, 2, 1)]
    [InlineData(4, 1, 3)]
    [InlineData(5, 1, 0)]
    [InlineData(5, 2, 3)]
    public void Workers_AreNeeded_UnlessTheMajorityHasOneToSpare(int replicas, int silent, int needed)
    {
        cluster = CreateCluster(replicas);

        cluster.MarkUnhealthy([.. cluster.Current.Workers.Keys.TakeLast(silent)]);

        NeededIds.Should().Equal(cluster.Current.Workers.Keys.Take(needed));
    }

    [Fact]
    public void Workers_AreNeeded_WhileTheyElectANewLeader()
    {
        cluster.MarkUnhealthy(1);

        Report(2, leaderId: 0);
        Report(3, leaderId: 0);

        NeededIds.Should().Equal(2, 3);
    }

    [Fact]
    public void Worker_WithFullSnapshots_IsExempt()
    {
        cluster.Register(1, "", WorkerCapability.FullSnapshots);
        cluster.ReportLeaders();

        cluster.MarkUnhealthy(3);

        NeededIds.Should().Equal(2);
    }

    [Fact]
    public void DeadReplica_PausesNothing()
    {
        cluster.MarkDown(3);

        NeededIds.Should().BeEmpty();
    }

    [Fact]
    public void DeletedShard_PausesNothing()
    {
        cluster.MarkUnhealthy(3);

        cluster.DeleteCollection("docs");

        NeededIds.Should().BeEmpty();
    }

    [Fact]
    public void CutOffReplica_PausesNothing_EvenAMinuteAfterARestart()
    {
        Report(3, leaderId: 0);
        NeededIds.Should().BeEmpty();

        cluster.Register(3);
        Report(3, leaderId: 1);
        cluster.UnixMs += 60_000;
        Report(3, leaderId: 0);
        NeededIds.Should().BeEmpty();
    }

    [Fact]
    public void Replica_ThatNamesNoLeaderAfterARestart_IsAwaitedOnlyForTheDownTime()
    {
        cluster.Register(3);
        Report(3, leaderId: 0);

        cluster.UnixMs += cluster.Current.Settings.DownAfterMs - 1;
        Report(3, leaderId: 0);
        NeededIds.Should().Equal(1, 2);

        cluster.UnixMs++;
        Report(3, leaderId: 0);
        NeededIds.Should().BeEmpty();
    }

    [Fact]
    public void Find_AllocatesNothingForEachShard()
    {
        cluster = TestCluster.WithWorkers(3, new ClusterSettings { ShardsPerCollection = 1_000 });
        cluster.CreateCollection("docs");
        cluster.ReportLeaders();
        cluster.MarkUnhealthy(3);
        NeededIds.Should().Equal(1, 2);

        var bytesBefore = GC.GetAllocatedBytesForCurrentThread();
        _ = NeededIds.ToArray();

        (GC.GetAllocatedBytesForCurrentThread() - bytesBefore).Should().BeLessThan(16_000);
    }

    private static TestCluster CreateCluster(int replicas)
    {
        var created = TestCluster.WithOneShard(replicas);
        created.ReportLeaders();
        created.UnixMs += 1_000;
        return created;
    }

    private void Report(ulong workerId, ulong leaderId, ulong index = 10) =>
        cluster.Apply(TestCluster.Heartbeat(workerId) with
        {
            RunningShards = [1],
            Leaders = [new(1, leaderId)],
            Progress = [new ShardProgressReport(1, index, 1)],
        });
}
