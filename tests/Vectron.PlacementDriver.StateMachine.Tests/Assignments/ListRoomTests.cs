using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Assignments;

/// <summary>Workers 1 to 3 hold twenty shards, and can all return to them. Worker 4 is empty.</summary>
public sealed class ListRoomTests
{
    private const int ShardCount = 20;

    private readonly TestCluster cluster;
    private readonly SimulatedWorkers workers;

    public ListRoomTests()
    {
        var settings = new ClusterSettings { ShardsPerCollection = ShardCount };
        (cluster, workers) = MoveTestCluster.CreateWithRejoin(3, settings);
        cluster.Apply(new PauseScheduling(SchedulingKind.Rebalance, ""));
        cluster.SendHeartbeat(cluster.Register(4, "", MoveTestCluster.Rejoin).Id);
    }

    [Fact]
    public void Total_IsAtLeastTheListsLength_AndWithinEightPercentOfIt_ThroughoutADrain()
    {
        cluster.Apply(new DrainWorker(3));
        cluster.OnApplied = _ =>
        {
            foreach (var worker in cluster.Current.Workers.Values.Where(worker => !worker.Shards.IsEmpty))
            {
                long length = cluster.GetAssignmentsJson(worker.Id).Length;
                cluster.Current.GetListBytes(worker.Id).Should().BeInRange(length, length * 108 / 100);
            }
        };

        workers.RunUntil(() => cluster.Worker(3).Shards.IsEmpty);

        cluster.Current.GetListBytes(3).Should().Be(0);
    }

    [Theory]
    [InlineData(ShardCount / 2, false)]
    [InlineData(ShardCount + 1, true)]
    public void Drain_NeedsRoomForAllItsReplicas(int roomInEntries, bool isAccepted)
    {
        var entryBytes = ListRoom.MeasureNewEntry(cluster.Current, cluster.Shard(ShardCount), cluster.Worker(4));
        SetListBytes(4, AssignmentListSize.MaxBytes - (roomInEntries * entryBytes));

        var outcome = cluster.Apply(new DrainWorker(3));

        outcome.Message.Code.Should().Be(isAccepted ? null : MessageCode.DrainDoesNotFit);
    }

    [Fact]
    public void Creation_IsRefused_OnlyIfItsOwnEntriesDoNotFit()
    {
        cluster.Apply(new UpdateSettings([new SettingValue("shards_per_collection", 1)]));
        cluster.Apply(new RemoveWorker(4));
        SetListBytes(1, AssignmentListSize.MaxBytes - 500);

        cluster.CreateCollection("first").IsAccepted.Should().BeTrue();
        cluster.CreateCollection("second").Message.Code.Should().Be(MessageCode.ListTooLong);
    }

    [Fact]
    public void MemberWithAFullList_CanLeave_ButGetsNoNewNeighbour()
    {
        SetListBytes(1, AnswerLimit.ClientBytes - 1_000);

        cluster.Apply(new MoveReplica(1, 2, 4)).Message.ToString().Should().Contain("list of worker 1 too long");
        cluster.Apply(new MoveReplica(1, 1, 4)).IsAccepted.Should().BeTrue();
    }

    // Real lists of that size would take seconds to build.
    private void SetListBytes(ulong workerId, long bytes)
    {
        var totals = cluster.Current.AssignmentBytes;
        var changed = totals with { ByWorker = totals.ByWorker.SetItem(workerId, bytes) };
        cluster.Machine.Restore(cluster.Current with { AssignmentBytes = changed });
    }
}
