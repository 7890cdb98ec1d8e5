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

    [Theory]
    [InlineData(true, 3, null)]
    [InlineData(false, 0, null)]
    [InlineData(false, 3, "worker 1 is no longer draining: the drain was cancelled (remaining replicas: 3)")]
    public void Drain_IsCancelled_IfTheWorkerKeepsReplicasWithoutDraining(bool draining, int replicas, string? expected)
    {
        var worker = new WorkerView { WorkerId = 1, Draining = draining, Replicas = replicas };
        var picture = ClusterPicture.Empty.WithChanges(new StateView { Workers = { worker } });

        DrainCommand.FindCancellation(picture, 1).Should().Be(expected);
    }

    private static ClusterPicture CreatePicture(ShardView shard, int heldReplicas) => ClusterPicture.Empty.WithChanges(
        new StateView { Workers = { new WorkerView { WorkerId = 1, Replicas = heldReplicas } }, Shards = { shard } });
}
