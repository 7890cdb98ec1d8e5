using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.Planning.Tests.Repairs;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.Planning.Tests.Scheduling;

/// <summary>A step that weakens a group is taken only for as many shards as the limits let go on.</summary>
public sealed class HeldSlotTests
{
    [Fact]
    public void Repair_RemovesADeadReplicaOnlyWithASlotForItsCopy()
    {
        var scenario = new RepairScenario(spareCount: 1, shardCount: 6);
        scenario.Set("max_moves_per_worker", 2);
        scenario.Workers.DeadWorkers.Add(scenario.Follower);
        var mostUnfilled = 0;

        scenario.Run(400_000, observe: () => mostUnfilled = Math.Max(mostUnfilled, CountUnfilled()));

        mostUnfilled.Should().Be(2);
        scenario.ShouldBeWhole();

        int CountUnfilled() => scenario.State.Shards.Values
            .Count(shard => !shard.Replicas.Contains(scenario.Follower) && shard.Move is { HasCopied: null });
    }

    [Fact]
    public void GroupsOfOne_GetNoSecondVoter_WhileFourHaveLostTheirLeaderByIt()
    {
        var cluster = TestCluster.WithWorkers(1, MoveTestCluster.Settings with { MaxMovesPerLeader = 4 });
        cluster.CreateCollection("docs");
        new SimulatedWorkers(cluster).Bootstrap();
        cluster.SendHeartbeat(cluster.Register(2).Id);
        cluster.SendHeartbeat(cluster.Register(3).Id);
        cluster.Apply(new StartMoves(MovePlanner.Plan(cluster.Current))).Id.Should().Be(8);

        for (var round = 0; round < 20; round++)
        {
            cluster.UnixMs += 5_000;
            Array.ForEach<ulong>([2, 3, 1], id => cluster.Apply(ReportWithClosedPorts(cluster, id)));
        }

        cluster.Current.Shards.Values.Count(shard => shard.Replicas.Length == 2).Should().Be(4);
    }

    // Only a group of one has a leader.
    private static RecordHeartbeat ReportWithClosedPorts(TestCluster cluster, ulong workerId)
    {
        Shard[] shards = [.. cluster.Worker(workerId).Shards.Select(cluster.Shard)];
        return TestCluster.Heartbeat(workerId) with
        {
            RunningShards = [.. shards.Select(shard => shard.Id)],
            Leaders = [.. shards.Select(shard => new ShardLeaderReport(shard.Id, GetLeaderId(shard)))],
            Progress = [.. shards.Select(shard => new ShardProgressReport(shard.Id, AppliedIndex: 0, shard.Epoch))],
        };

        ulong GetLeaderId(Shard shard) => shard.Replicas.SequenceEqual([workerId]) ? workerId : 0;
    }
}
