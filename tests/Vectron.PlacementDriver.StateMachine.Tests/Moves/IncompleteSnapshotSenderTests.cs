using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Tests.Moves;

/// <summary>
/// A replica is complete if it holds all vectors. A new replica gets a snapshot from the shard's leader, and counts as
/// complete only if that leader's replica was complete.
/// </summary>
public sealed class IncompleteSnapshotSenderTests
{
    [Fact]
    public void Leader_ThatTurnsOutToBeIncomplete_DoesNotMakeTheNewReplicaCountAsComplete()
    {
        var cluster = MoveScenario.CreateInAddingPhase();
        foreach (var id in MoveScenario.InitialMembers)
        {
            MoveScenario.SendHeartbeat(cluster, id, epoch: 2, index: 150);
        }

        cluster.Register(2);
        MoveScenario.SendHeartbeat(cluster, 1, epoch: 2, index: 300);
        MoveScenario.SendHeartbeat(cluster, 3, epoch: 2, index: 300);
        var shard = cluster.Shard(1);
        cluster.SetShard(shard with { Move = shard.Move! with { SentVectors = true } });

        cluster.UnixMs += 10_000;
        MoveScenario.SendHeartbeat(cluster, 2, epoch: 2, index: 300);

        cluster.Shard(1).LeaderId.Should().Be(2);
        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Adding);
        cluster.Shard(1).Move!.SentVectors.Should().BeFalse();
    }

    [Fact]
    public void NewReplica_WhenAnIncompleteReplicaBecomesLeaderDuringCatchUp_IsNotComplete()
    {
        var cluster = CreateClusterAddingAReplica(WorkerCapability.FullSnapshots);
        cluster.SetReasons(1, CopyReason.Late, 3, 4);
        ReportLeaderAndVectorCount(cluster, 4, leader: 2, vectorCount: 0);

        foreach (var id in (ulong[])[1, 2, 3])
        {
            ReportLeaderAndVectorCount(cluster, id, leader: 3, vectorCount: 150);
        }

        cluster.Shard(1).LeaderId.Should().Be(3, "worker 3 now sends the data to worker 4, although its own replica may be empty");
        cluster.Current.IsCredible(cluster.Shard(1), 4).Should().BeFalse();
    }

    [Fact]
    public void NewReplica_WhoseWorkerAnnouncesFullSnapshotsOnlyAfterARestart_IsNotComplete()
    {
        var cluster = CreateClusterAddingAReplica();
        cluster.Register(4, "", WorkerCapability.FullSnapshots);
        MoveScenario.SendHeartbeat(cluster, 2, epoch: 2, index: 150);
        MoveScenario.SendHeartbeat(cluster, 2, epoch: 2, index: 150, members: [1, 2, 3, 4]);
        MoveScenario.SendHeartbeat(cluster, 4, epoch: 2, index: 150);
        MoveScenario.SendHeartbeat(cluster, 4, epoch: 2, index: 150);

        cluster.Shard(1).Move.Should().BeNull("the new replica has caught up");
        cluster.Current.IsCredible(cluster.Shard(1), 4).Should().BeFalse();
    }

    private static TestCluster CreateClusterAddingAReplica(params string[] targetCapabilities)
    {
        var cluster = TestCluster.WithWorkers(0, new() { ShardsPerCollection = 1 });
        cluster.Apply(new UpdateSettings([new SettingValue("trust_replicas", 0)]));
        for (var number = 1; number <= 3; number++)
        {
            cluster.Register(number, "", WorkerCapability.FullSnapshots);
            cluster.SendHeartbeat((ulong)number);
        }

        cluster.CreateCollection("docs");
        cluster.Register(4, "", targetCapabilities);
        cluster.SendHeartbeat(4);
        foreach (var id in MoveScenario.InitialMembers)
        {
            MoveScenario.SendHeartbeat(cluster, id, epoch: 1, index: 150);
        }

        cluster.Apply(new SetCollectionPlacement("docs", 5, CollectionPlacement.Default, Forced: false));
        cluster.Apply(new StartMoves([new MoveStart(1, MoveKind.FillUp, 0, 4, 1, CodedMessage.FromText("why"))])).Should().Be(CommandOutcome.Accepted(1));
        foreach (var id in (ulong[])[1, 3, 4, 2])
        {
            MoveScenario.SendHeartbeat(cluster, id, epoch: 1, index: id == 4 ? 0UL : 150);
        }

        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Adding);
        return cluster;
    }

    private static void ReportLeaderAndVectorCount(TestCluster cluster, ulong worker, ulong leader, long vectorCount) =>
        cluster.Apply(MoveScenario.CreateHeartbeat(worker, epoch: 2, index: worker == 4 ? 0UL : 150, leader) with { ShardLoads = [new ShardLoad(1, vectorCount, 0)] });
}
