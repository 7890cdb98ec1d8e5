using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests;

/// <summary>Tests the conditions that <c>worker drain --wait</c> waits for.</summary>
public sealed class DrainCommandTests
{
    [Fact]
    public void HeldBy_AWorkerWhoseLastReplicaIsBeingRemoved_CountsThatReplica()
    {
        var shard = new ShardView
        {
            ShardId = 1,
            Collection = "docs",
            Replicas = { 2, 3, 4 },
            Move = new MoveView { Kind = "drain", Phase = "removing", SourceWorkerId = 1, TargetWorkerId = 4 },
        };

        DrainCommand.CountHeldReplicas(Picture(shard, held: 1), 1).Should().Be(1, "removing the worker would still be refused");
        shard.Move = null;
        DrainCommand.CountHeldReplicas(Picture(shard, held: 0), 1).Should().Be(0);
    }

    [Fact]
    public void HeldBy_AWorkerThatIsGone_IsZero() => DrainCommand.CountHeldReplicas(ClusterPicture.Empty, 1).Should().Be(0);

    [Fact]
    public void DetectUndrain_OnceTheWorkerStopsDraining_ReportsTheUndrain()
    {
        var end = DrainCommand.DetectUndrain(1);

        end(In("ready")).Should().BeNull("the picture may predate the drain, or come from a driver that never reports draining");
        end(In("draining")).Should().BeNull();
        end(In("in maintenance")).Should().BeNull("a worker in maintenance may still be draining");
        end(ClusterPicture.Empty).Should().BeNull("the worker was removed, so it holds no replicas");
        end(In("ready")).Should().Contain("worker 1 is no longer draining").And.Contain("3 replicas stay");

        static ClusterPicture In(string state) => ClusterPicture.Empty.With(
            new StateView { Workers = { new WorkerView { WorkerId = 1, Replicas = 3, State = state } } });
    }

    [Fact]
    public void DetectUndrain_OfAWorkerThatIsDown_ReportsTheUndrain()
    {
        var end = DrainCommand.DetectUndrain(1);

        end(Down(draining: true)).Should().BeNull();
        end(Down(draining: false)).Should().Contain("worker 1 is no longer draining");

        static ClusterPicture Down(bool draining) => ClusterPicture.Empty.With(
            new StateView { Workers = { new WorkerView { WorkerId = 1, State = "down", Health = "down", Draining = draining } } });
    }

    private static ClusterPicture Picture(ShardView shard, int held) => ClusterPicture.Empty.With(
        new StateView { Workers = { new WorkerView { WorkerId = 1, Replicas = held } }, Shards = { shard } });
}
