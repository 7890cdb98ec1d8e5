using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Testing.States;

/// <summary>
/// Builds a cluster in each phase of one move. The shard is on workers 1 to 3, worker 2 leads it, and its replica on
/// worker 1 moves to worker 4. The source gets no route grace.
/// </summary>
internal static class MoveScenario
{
    public static ulong[] InitialMembers { get; } = [1, 2, 3];

    public static TestCluster CreateWithoutLeader(int featureLevel = FeatureLevels.Newest)
    {
        var settings = new ClusterSettings { ShardsPerCollection = 1, CatchUpWaitMs = 30_000, RouteGraceMs = 0 };
        var cluster = TestCluster.WithWorkers(4, settings, featureLevel);
        cluster.CreateCollection("docs");
        cluster.Shard(1).Replicas.Should().Equal(InitialMembers);
        return cluster;
    }

    public static TestCluster CreateWithLeader(int featureLevel = FeatureLevels.Newest)
    {
        var cluster = CreateWithoutLeader(featureLevel);
        cluster.UnixMs += cluster.Current.Settings.CatchUpIdleMs;
        foreach (var id in InitialMembers)
        {
            SendHeartbeat(cluster, id, epoch: 1);
        }

        cluster.Shard(1).LeaderId.Should().Be(2);
        return cluster;
    }

    public static TestCluster CreateInStartingPhase()
    {
        var cluster = CreateWithLeader();
        cluster.Apply(new StartMoves([new MoveStart(1, MoveKind.Drain, 1, 4, 1, CodedMessage.FromText("why"))])).Should().Be(CommandOutcome.Accepted(1));
        SendHeartbeat(cluster, 1, epoch: 1);
        SendHeartbeat(cluster, 3, epoch: 1);
        return cluster;
    }

    public static TestCluster CreateInAddingPhase()
    {
        var cluster = CreateInStartingPhase();
        SendHeartbeat(cluster, 4, epoch: 1);
        SendHeartbeat(cluster, 2, epoch: 1);
        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Adding);
        return cluster;
    }

    public static TestCluster CreateInCatchingUpPhase()
    {
        var cluster = CreateInAddingPhase();
        SendHeartbeat(cluster, 2, epoch: 2);
        SendHeartbeat(cluster, 2, epoch: 2, members: [1, 2, 3, 4], configChangeId: 7);
        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.CatchingUp);
        return cluster;
    }

    public static TestCluster CreateInRemovalDuePhase()
    {
        var cluster = CreateInCatchingUpPhase();
        SendHeartbeat(cluster, 2, epoch: 2, index: 10);
        SendHeartbeat(cluster, 4, epoch: 2, index: 10);
        SendHeartbeat(cluster, 4, epoch: 2, index: 10);
        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.RemovalDue);
        return cluster;
    }

    public static TestCluster CreateInRemovingPhase()
    {
        var cluster = CreateInRemovalDuePhase();
        SendHeartbeat(cluster, 2, epoch: 2, index: 10);
        cluster.Shard(1).Move!.Phase.Should().Be(MovePhase.Removing);
        return cluster;
    }

    public static CommandOutcome SendHeartbeat(
        TestCluster cluster, ulong worker, ulong epoch, ulong index = 0, ulong[]? members = null, ulong configChangeId = 7) =>
        cluster.Apply(CreateHeartbeat(worker, epoch, index, leader: 2) with
        {
            Memberships = members is null ? [] : [new ShardMembershipReport(1, configChangeId, [.. members])],
        });

    public static RecordHeartbeat CreateHeartbeat(ulong worker, ulong epoch, ulong index = 0, ulong leader = 0) =>
        TestCluster.Heartbeat(worker) with
        {
            RunningShards = [1],
            Leaders = [new ShardLeaderReport(1, leader)],
            Progress = [new ShardProgressReport(1, index, epoch)],
        };
}
