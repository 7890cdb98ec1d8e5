using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Tests.Placement;

/// <summary>
/// Tests initial members of a shard that start their replica after the other members have begun to serve.
/// These are the rules of feature level 4.
/// </summary>
public sealed class LateInitialMemberTests
{
    [Fact]
    public void InitialMember_ThatStartsAfterTheLogWasCompacted_IsNotComplete()
    {
        var testCluster = CreateShardAfterWorkersStarted();
        ReportFromWorkers2And3(testCluster, index: 150);

        testCluster.SendHeartbeat(1);
        MoveScenario.SendHeartbeat(testCluster, 1, epoch: 1, index: 150);

        testCluster.Shard(1).CompleteCopies!.Value.Should().Equal(2, 3);
    }

    [Fact]
    public void InitialMember_ThatStartsLateButGetsTheWholeLog_IsComplete()
    {
        var testCluster = CreateShardAfterWorkersStarted();
        ReportFromWorkers2And3(testCluster, index: 20);

        testCluster.SendHeartbeat(1);
        testCluster.Shard(1).CompleteCopies!.Value.Should().Equal([2, 3], "worker 1 does not run the shard yet");
        MoveScenario.SendHeartbeat(testCluster, 1, epoch: 1, index: 30);

        testCluster.Shard(1).CompleteCopies!.Value.Should().Equal(1, 2, 3);
    }

    [Fact]
    public void InitialMember_ThatWasOfflineDuringTheFirstWrites_IsNotComplete()
    {
        var testCluster = CreateShardAfterWorkersStarted();
        MoveScenario.SendHeartbeat(testCluster, 1, epoch: 1, index: 0);
        testCluster.UnixMs += 60_000;
        testCluster.Register(1);
        MoveScenario.SendHeartbeat(testCluster, 1, epoch: 1, index: 0);
        ReportFromWorkers2And3(testCluster, index: 150);

        testCluster.UnixMs += 20_000;
        MoveScenario.SendHeartbeat(testCluster, 1, epoch: 1, index: 150);

        testCluster.Shard(1).CompleteCopies!.Value.Should().Equal(2, 3);
    }

    [Fact]
    public void InitialMember_ThatStillNeedsASnapshot_IsNotComplete()
    {
        var testCluster = CreateShardAfterWorkersStarted();
        MoveScenario.SendHeartbeat(testCluster, 1, epoch: 1, index: 20);
        ReportFromWorkers2And3(testCluster, index: 20);
        testCluster.UnixMs += 60_000;
        testCluster.Register(1);
        ReportFromWorkers2And3(testCluster, index: 300);

        testCluster.UnixMs += 20_000;
        MoveScenario.SendHeartbeat(testCluster, 1, epoch: 1, index: 20);

        testCluster.Shard(1).CompleteCopies!.Value.Should().Equal([2, 3], "the log entries that the member still needs were compacted");
    }

    [Fact]
    public void Plan_ForASilentInitialMemberThatStartedLate_KeepsItsReplica()
    {
        var testCluster = CreateShardAfterWorkersStarted(workers: 5);
        var replicas = testCluster.Shard(1).Replicas;
        MoveScenario.SendHeartbeat(testCluster, replicas[1], epoch: 1, index: 150);
        MoveScenario.SendHeartbeat(testCluster, replicas[2], epoch: 1, index: 150);
        testCluster.SendHeartbeat(replicas[0]);
        MoveScenario.SendHeartbeat(testCluster, replicas[0], epoch: 1, index: 150);
        testCluster.Shard(1).CompleteCopies!.Value.Should().NotContain(replicas[0]);

        testCluster.MarkDown(replicas[0]);
        MoveScenario.SendHeartbeat(testCluster, replicas[1], epoch: 1, index: 151);
        MoveScenario.SendHeartbeat(testCluster, replicas[2], epoch: 1, index: 151);

        MovePlanner.Plan(testCluster.Current).Should().BeEmpty("the replica may hold all vectors, because it may have received the whole log before its worker first reported it");
    }

    private static void ReportFromWorkers2And3(TestCluster testCluster, ulong index)
    {
        MoveScenario.SendHeartbeat(testCluster, 2, epoch: 1, index);
        MoveScenario.SendHeartbeat(testCluster, 3, epoch: 1, index);
    }

    private static TestCluster CreateShardAfterWorkersStarted(int workers = 3)
    {
        var cluster = TestCluster.WithWorkers(workers, new() { ShardsPerCollection = 1, DownAfterMs = 60_000 }, Level4.ProvenRemovals);
        cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        cluster.UnixMs += 1_000;
        cluster.CreateCollection("docs");
        cluster.UnixMs += 5_000;
        return cluster;
    }
}
