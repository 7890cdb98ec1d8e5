using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Tests.Workers;

public sealed class RecordHeartbeatTests
{
    [Fact]
    public void Apply_UnknownWorker_IsRefusedAndNothingChanges()
    {
        var cluster = TestCluster.WithWorkers(1);
        var revision = cluster.Current.Revision;

        var outcome = cluster.SendHeartbeat(0);

        outcome.Reason.Should().Be(RejectionReason.NotFound);
        outcome.Message.Should().StartWith("worker '0' is not registered");
        cluster.Current.Revision.Should().Be(revision);
    }

    [Fact]
    public void Apply_JoiningWorker_BecomesReadyAndHealthy()
    {
        var cluster = new TestCluster();
        cluster.Register(1);
        cluster.UnixMs += 25;
        var load = new WorkerLoad(1, 2, 3, 4, 5, 6, 7);

        cluster.Apply(TestCluster.Heartbeat(1) with { Load = load }).Should().Be(CommandOutcome.Accepted(1));

        cluster.Worker(1).Should().Match<Worker>(worker =>
            worker.State == WorkerState.Ready
            && worker.Healthy
            && worker.LastHeartbeatUnixMs == cluster.UnixMs
            && worker.Load == load);
    }

    [Fact]
    public void Apply_OutOfRangeLoad_IsClamped()
    {
        var cluster = TestCluster.WithWorkers(1);

        cluster.Apply(TestCluster.Heartbeat(1) with { Load = new WorkerLoad(-1, -1, -1, 100_001, int.MaxValue, -1, -1) });

        cluster.Worker(1).Load.Should().Be(new WorkerLoad(0, 0, 0, 100_000, 100_000, 0, 0));
    }

    [Fact]
    public void Apply_OrdinaryHeartbeat_LeavesTheEpochAndAssignmentsUnchanged()
    {
        var cluster = TestCluster.WithOneShard();
        cluster.SendHeartbeat(1, (1, 1));
        var stateBefore = cluster.Current;

        cluster.SendHeartbeat(1, (1, 1));

        cluster.Current.AssignmentsEpoch.Should().Be(stateBefore.AssignmentsEpoch);
        cluster.Worker(1).AssignmentsRevision.Should().Be(stateBefore.Workers[1].AssignmentsRevision);
        cluster.Current.Revision.Should().Be(stateBefore.Revision + 1);
        cluster.Current.Shards.Should().BeSameAs(stateBefore.Shards);
    }

    [Theory]
    [InlineData(2UL)]
    [InlineData(0UL)]
    [InlineData(ulong.MaxValue)]
    public void Apply_WorkerRunsAnUnassignedShard_GetsAnEmptyAssignmentListAndNoNewReplicas(ulong unassignedShardId)
    {
        var cluster = TestCluster.WithWorkers(2, new() { ReplicationFactor = 1, ShardsPerCollection = 2 });
        cluster.CreateCollection("docs");
        cluster.Worker(1).Shards.Should().Equal(1UL);

        cluster.Apply(TestCluster.Heartbeat(1) with { RunningShards = [1, unassignedShardId] }).IsAccepted.Should().BeTrue();

        // StrangeShardId is a shard that the worker runs but that was never assigned to it. The value 0 means "none",
        // so a reported shard id of 0 is stored as 1.
        cluster.Worker(1).StrangeShardId.Should().Be(Math.Max(unassignedShardId, 1));
        cluster.GetAssignmentsJson(1).Should().Be("[]", "a worker deletes nothing when it gets an empty assignment list");
        cluster.CreateCollection("more");
        cluster.Worker(2).Shards.Should().HaveCount(3);

        var epoch = cluster.Current.AssignmentsEpoch;
        cluster.Apply(TestCluster.Heartbeat(1) with { RunningShards = [1] });
        cluster.GetAssignmentsJson(1).Should().Contain("\"shard_id\":1,");
        cluster.Current.AssignmentsEpoch.Should().Be(epoch + 1);
    }

    [Fact]
    public void Apply_WorkerRunsAShardOfADeletedCollection_ShardDoesNotCountAsUnassigned()
    {
        var cluster = TestCluster.WithOneShard();
        cluster.DeleteCollection("docs");
        cluster.MarkUnhealthy(1, 2, 3);
        cluster.Current.Shards.Should().BeEmpty("no live worker has the shard");

        cluster.Apply(TestCluster.Heartbeat(1) with { RunningShards = [1] });

        cluster.Worker(1).StrangeShardId.Should().Be(0);
        cluster.Worker(1).Healthy.Should().BeTrue();
    }

    [Fact]
    public void Apply_SearchOnlyWorkerRunsItsCopies_KeepsItsAssignmentList()
    {
        var cluster = TestCluster.WithOneShard();
        cluster.Register(4, "", "search_only");
        cluster.Apply(TestCluster.Heartbeat(4) with { RunningShards = [1] });

        cluster.Worker(4).StrangeShardId.Should().Be(0);
        cluster.GetAssignments(4).GetArrayLength().Should().Be(1);

        cluster.Apply(TestCluster.Heartbeat(4) with { RunningShards = [1, 2] });
        cluster.Worker(4).StrangeShardId.Should().Be(2);
    }

    [Fact]
    public void Apply_HeartbeatWithAnUninitializedArray_IsRefused()
    {
        var cluster = TestCluster.WithWorkers(1);
        var validHeartbeat = TestCluster.Heartbeat(1);
        RecordHeartbeat[] invalidHeartbeats =
        [
            validHeartbeat with { RunningShards = default },
            validHeartbeat with { Leaders = default },
            validHeartbeat with { Memberships = default },
            validHeartbeat with { Memberships = [default] },
            validHeartbeat with { Progress = default },
        ];

        invalidHeartbeats.Select(heartbeat => cluster.Apply(heartbeat).Reason).Should().AllBeEquivalentTo(RejectionReason.InvalidArgument);
    }
}
