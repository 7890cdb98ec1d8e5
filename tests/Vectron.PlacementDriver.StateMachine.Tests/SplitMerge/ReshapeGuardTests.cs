using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;

namespace Vectron.PlacementDriver.StateMachine.Tests.SplitMerge;

/// <summary>Tests rare states around the split of shard 1 into shards 2 and 3.</summary>
public sealed class ReshapeGuardTests
{
    private static readonly ReshapeStart Split = new(ReshapeKind.Split, [1], [1], 1, CodedMessage.Empty);

    private readonly SplittingCluster scenario = new();

    private TestCluster Cluster => scenario.Cluster;

    [Fact]
    public void Split_OfAShardWithTooFewReplicas_IsRefused()
    {
        Cluster.SetShard(Cluster.Shard(1) with { ReplicationFactor = 5 });

        ReshapeRule.FindObstacle(new PlacementContext(Cluster.Current), Split)
            .Should().Be(MessageCode.ReplicasWantedFirst.With(1, 3, 5));
    }

    [Fact]
    public void Split_OfAShardWithoutACollection_IsRefused()
    {
        Cluster.SetShard(Cluster.Shard(1) with { Collection = "gone" });

        ReshapeRule.FindObstacle(new PlacementContext(Cluster.Current), Split)
            .Should().Be(MessageCode.ShardServesNoKeys.With(1));
    }

    [Fact]
    public void Review_SkipsAMissingSuccessor()
    {
        scenario.StartPlannedReshapes();
        var reshape = scenario.Reshape! with { Successors = [99] };

        ReshapeReview.FindAbortReason(Cluster.Current, reshape, Cluster.UnixMs).Should().BeNull();
    }

    [Fact]
    public void RestoredSplit_IsCompletedOnlyIfMostWorkersShowThatTheyDroppedTheOrigin()
    {
        scenario.StartPlannedReshapes();
        scenario.SendAllHeartbeats();
        Cluster.Apply(new DeclareRestore("night backup"));
        Cluster.UnixMs += 20_000;
        ReportOnlySuccessors();
        var worker = Cluster.Worker(1);

        IsCompletedWith(worker).Should().BeTrue();
        IsCompletedWith(worker with { StoppedShards = [] }).Should().BeFalse();
        IsCompletedWith(worker with { Healthy = false }).Should().BeFalse();
        IsCompletedWith(worker with { LastHeartbeatUnixMs = Cluster.Current.Freeze!.SinceUnixMs }).Should().BeFalse();
        IsCompletedWith(worker with { Shards = [1] }).Should().BeFalse();
    }

    private void ReportOnlySuccessors()
    {
        foreach (var workerId in Cluster.Current.Workers.Keys)
        {
            var ledIds = scenario.Reshape!.Successors.Where(id => Cluster.Shard(id).Replicas[0] == workerId);
            Cluster.Apply(TestCluster.Heartbeat(workerId) with
            {
                RunningShards = [2, 3],
                Memberships = [.. ledIds.Select(id => new ShardMembershipReport(id, ConfigChangeId: 3, [1, 2, 3]))],
            });
        }
    }

    private bool IsCompletedWith(Worker worker)
    {
        var workers = Cluster.Current.Workers.SetItem(2, Cluster.Worker(2) with { Healthy = false });
        var state = Cluster.Current with { Workers = workers.SetItem(worker.Id, worker) };
        return !CompletedReshapes.Find(state, state.Freeze!).IsEmpty;
    }
}
