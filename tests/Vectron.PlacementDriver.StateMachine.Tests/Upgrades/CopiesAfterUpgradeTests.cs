using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Tests.Upgrades;

public sealed class CopiesAfterUpgradeTests
{
    [Fact]
    public void RaiseFeatureLevel_AfterAReplicaWasMoved_CountsOnlyTheInitialMembersAsComplete()
    {
        var cluster = TestCluster.WithWorkers(
            4, new ClusterSettings { ShardsPerCollection = 1, CatchUpWaitMs = 30_000 }, FeatureLevels.First);
        cluster.CreateCollection("docs");
        cluster.UnixMs += cluster.Current.Settings.CatchUpIdleMs;
        SendHeartbeats(epoch: 1, 1, 2, 3);
        cluster.Apply(new StartMoves([new MoveStart(1, MoveKind.Drain, 1, 4, 1, CodedMessage.FromText("test"))])).Should().Be(CommandOutcome.Accepted(1));
        SendHeartbeats(epoch: 1, 1, 3, 4, 2);
        SendHeartbeats(epoch: 2, 2);
        MoveScenario.SendHeartbeat(cluster, 2, epoch: 2, index: 150, members: [1, 2, 3, 4]);
        cluster.Shard(1).Replicas.Should().Contain(4);
        cluster.Current.IsCredible(cluster.Shard(1), 4).Should().BeTrue("the first feature level does not track whether copies are complete");

        cluster.Apply(new RaiseFeatureLevel(Level2.CompleteCopies)).IsAccepted.Should().BeTrue();
        SendHeartbeats(epoch: 2, 1, 2, 3, 4);

        cluster.Shard(1).Replicas.Where(id => cluster.Current.IsCredible(cluster.Shard(1), id)).Should().BeEquivalentTo([1ul, 2ul, 3ul]);

        void SendHeartbeats(ulong epoch, params ulong[] workerIds)
        {
            foreach (var id in workerIds)
            {
                MoveScenario.SendHeartbeat(cluster, id, epoch, index: 150);
            }
        }
    }

    [Fact]
    public void IsComplete_NoInitialMemberLeft_IsTrueAtLevel12OnceAllReplicasReportTheSameVectorCount()
    {
        var settings = new ClusterSettings { ShardsPerCollection = 1 };
        var cluster = TestCluster.WithWorkers(5, settings, Level13.ComparedCounts - 1);
        cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        cluster.CreateCollection("docs");
        cluster.SetReasons(1, CopyReason.Late, 1, 2, 3);
        ReportVectorCount(1);
        ReportVectorCount(2);
        cluster.Current.IsCredible(cluster.Shard(1), 2).Should().BeFalse("worker 3 may hold more vectors");

        ReportVectorCount(3);

        cluster.Current.IsCredible(cluster.Shard(1), 3).Should().BeTrue();

        void ReportVectorCount(ulong workerId) => cluster.Apply(MoveScenario.CreateHeartbeat(workerId, epoch: 1, index: 300, leader: 2) with
        {
            ShardLoads = [new ShardLoad(1, 290, 0)],
        });
    }
}
