using Vectron.PlacementDriver.Cli.Commands.Workers;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Workers;

/// <summary>Tests the conditions that <c>worker drain --wait</c> waits for.</summary>
public sealed class DrainCommandTests
{
    [Fact]
    public void CountHeldReplicas_WhileTheLastReplicaIsBeingRemoved_CountsThatReplica()
    {
        var shard = new ShardView
        {
            ShardId = 1,
            Collection = "docs",
            Replicas = { 2, 3, 4 },
            Move = new MoveView { Kind = "drain", Phase = "removing", SourceWorkerId = 1, TargetWorkerId = 4 },
        };

        DrainCommand.CountHeldReplicas(CreatePicture(shard, heldReplicas: 1), 1).Should().Be(1, "the worker cannot be removed until it has dropped this replica");
        shard.Move = null;
        DrainCommand.CountHeldReplicas(CreatePicture(shard, heldReplicas: 0), 1).Should().Be(0);
    }

    [Fact]
    public void CountHeldReplicas_OfARemovedWorker_IsZero() => DrainCommand.CountHeldReplicas(ClusterPicture.Empty, 1).Should().Be(0);

    [Fact]
    public void DetectUndrain_WorkerStopsDraining_ReportsThatTheDrainWasCancelled()
    {
        var detectUndrain = DrainCommand.CreateUndrainDetector(1);

        detectUndrain(PictureWithState("ready")).Should().BeNull("this state may be from before the drain, or the driver may never show workers as draining");
        detectUndrain(PictureWithState("draining")).Should().BeNull();
        detectUndrain(PictureWithState("in maintenance")).Should().BeNull("a worker in maintenance may still be draining");
        detectUndrain(ClusterPicture.Empty).Should().BeNull("the worker was removed, so it holds no replicas");
        detectUndrain(PictureWithState("ready")).Should().Contain("worker 1 is no longer draining").And.Contain("remaining replicas: 3");

        static ClusterPicture PictureWithState(string state) => ClusterPicture.Empty.WithChanges(
            new StateView { Workers = { new WorkerView { WorkerId = 1, Replicas = 3, State = state } } });
    }

    [Fact]
    public void DetectUndrain_DownWorkerStopsDraining_ReportsThatTheDrainWasCancelled()
    {
        var detectUndrain = DrainCommand.CreateUndrainDetector(1);

        detectUndrain(PictureWithDownWorker(draining: true)).Should().BeNull();
        detectUndrain(PictureWithDownWorker(draining: false)).Should().Contain("worker 1 is no longer draining");

        static ClusterPicture PictureWithDownWorker(bool draining) => ClusterPicture.Empty.WithChanges(new StateView
        {
            Workers =
            {
                new WorkerView { WorkerId = 1, State = "down", Health = "down", Draining = draining, Replicas = 3 },
            },
        });
    }

    private static ClusterPicture CreatePicture(ShardView shard, int heldReplicas) => ClusterPicture.Empty.WithChanges(
        new StateView { Workers = { new WorkerView { WorkerId = 1, Replicas = heldReplicas } }, Shards = { shard } });
}
