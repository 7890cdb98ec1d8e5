using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Scheduling;

/// <summary>
/// A repair removes the dead replica before it assigns the shard to the target. These tests change the target
/// worker's state after the repair is planned and before the target gets the shard.
/// </summary>
public sealed class RepairTargetChangeTests
{
    [Fact]
    public void Target_ThatIsRemovedDuringTheRepair_IsNotAssignedTheShard()
    {
        var cluster = CreateClusterWithRemovalInProgress();
        cluster.Apply(new RemoveWorker(4)).IsAccepted.Should().BeTrue();

        ConfirmRemoval(cluster);

        cluster.Shard(1).Hosts.Should().Equal(2UL, 3UL);
        ShardExplainer.Explain(cluster.Current, cluster.Shard(1)).Sentences.Should().NotBeEmpty();
        cluster.Shard(1).IsFormerHost(1).Should().BeTrue();
        cluster.Shard(1).IsFormerHost(4).Should().BeFalse("worker 4 never held the shard");
    }

    [Fact]
    public void Target_ThatBecomesSearchOnlyDuringTheRepair_NeverBecomesAReplica()
    {
        var cluster = CreateClusterWithRemovalInProgress();
        cluster.Register(4, "", WorkerCapability.SearchOnly).IsAccepted.Should().BeTrue();
        cluster.SendHeartbeat(4);

        ConfirmRemoval(cluster);
        for (var i = 0; i < 3; i++)
        {
            MoveScenario.SendHeartbeat(cluster, 4, epoch: 2);
            MoveScenario.SendHeartbeat(cluster, 3, epoch: 2);
            MoveScenario.SendHeartbeat(cluster, 2, epoch: 2);
        }

        cluster.Shard(1).Replicas.Should().Equal(2UL, 3UL);
    }

    [Fact]
    public void Move_WhoseTargetBecomesSearchOnlyBeforeTheDeadReplicaIsRemoved_IsAbandoned()
    {
        var cluster = CreateClusterAwaitingRemoval();
        cluster.Register(4, "", WorkerCapability.SearchOnly).IsAccepted.Should().BeTrue();

        cluster.Apply(new ReviewMoves([1])).IsAccepted.Should().BeTrue();

        cluster.Shard(1).Move.Should().BeNull();
    }

    private static TestCluster CreateClusterAwaitingRemoval()
    {
        var cluster = MoveScenario.CreateWithLeader();
        cluster.MarkDown(1);
        MoveScenario.SendHeartbeat(cluster, 3, epoch: 1);
        MoveScenario.SendHeartbeat(cluster, 2, epoch: 1);
        cluster.SendHeartbeat(4);
        cluster.Apply(new StartMoves([new MoveStart(1, MoveKind.Repair, 1, 4, 1, CodedMessage.FromText("why"))])).Should().Be(CommandOutcome.Accepted(1));
        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.RemovalDue);
        return cluster;
    }

    private static TestCluster CreateClusterWithRemovalInProgress()
    {
        var cluster = CreateClusterAwaitingRemoval();
        MoveScenario.SendHeartbeat(cluster, 3, epoch: 1);
        MoveScenario.SendHeartbeat(cluster, 2, epoch: 1);
        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Removing);
        return cluster;
    }

    private static void ConfirmRemoval(TestCluster cluster)
    {
        MoveScenario.SendHeartbeat(cluster, 2, epoch: 2);
        MoveScenario.SendHeartbeat(cluster, 2, epoch: 2, members: [2, 3]);
    }
}
