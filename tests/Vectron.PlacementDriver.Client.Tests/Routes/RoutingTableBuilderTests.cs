using Vectron.PlacementDriver.Client.Routes;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Client.Tests.Routes;

public sealed class RoutingTableBuilderTests
{
    private readonly RoutingTableBuilder builder = new();
    private ClusterPicture snapshot = ClusterPicture.Empty;

    [Fact]
    public void Find_PrefersTheLeaderThenAServingReplica()
    {
        var table = Apply(WatchStep.Picture, 1, CreateClusterState());
        GetServingAddress(table).Should().Be("w2:1", "worker 2 is the leader");

        table = Apply(WatchStep.Changes, 2, new StateView { Workers = { CreateWorker(2, isServing: false) } });
        GetServingAddress(table).Should().Be("w1:1", "the leader is down");

        table = Apply(WatchStep.Changes, 3, new StateView { Workers = { CreateWorker(1, isServing: false), CreateWorker(3, isServing: false) } });
        GetServingAddress(table).Should().BeEmpty("no replica is serving");
        table.Revision.Should().Be(3);
    }

    [Fact]
    public void Find_UnknownCollection_ReturnsFalse() =>
        Apply(WatchStep.Picture, 1, CreateClusterState()).TryFind("nothing", "v", out _).Should().BeFalse();

    [Fact]
    public void Apply_CollectionDeletedAndRecreated_RoutesToTheNewShards()
    {
        Apply(WatchStep.Picture, 1, CreateClusterState());

        // When a client watches only routes, a deleted collection and its shards are removed in the same message.
        var afterDelete = Apply(WatchStep.Changes, 2, new StateView { RemovedCollections = { "docs" }, RemovedShardIds = { 1 } });
        var afterRecreate = Apply(WatchStep.Changes, 3, new StateView { Collections = { new CollectionView { Name = "docs" } }, Shards = { CreateShard(9, 3) } });

        afterDelete.TryFind("docs", "v", out _).Should().BeFalse();
        afterRecreate.TryFind("docs", "v", out var shard).Should().BeTrue();
        shard!.Id.Should().Be(9);
    }

    [Fact]
    public void Apply_ProgressMessage_KeepsRoutesAndAdvancesRevision()
    {
        var before = Apply(WatchStep.Picture, 1, CreateClusterState());

        var after = Apply(WatchStep.Progress, 8, new StateView());

        after.Collections.Should().BeSameAs(before.Collections);
        after.Revision.Should().Be(8);
    }

    private static StateView CreateClusterState() => new()
    {
        Workers = { CreateWorker(1, isServing: true), CreateWorker(2, isServing: true), CreateWorker(3, isServing: true) },
        Collections = { new CollectionView { Name = "docs" } },
        Shards = { CreateShard(1, 2) },
    };

    private static WorkerView CreateWorker(ulong id, bool isServing) => new() { WorkerId = id, GrpcAddress = $"w{id}:1", Serving = isServing };

    private static ShardView CreateShard(ulong id, ulong leaderId) => new()
    {
        ShardId = id,
        Collection = "docs",
        KeyRangeEnd = ulong.MaxValue,
        Epoch = 1,
        LeaderId = leaderId,
        Replicas = { 1, 2, 3 },
        RouteWorkerIds = { 1, 2, 3 },
    };

    private static string GetServingAddress(RoutingTable table) =>
        table.TryFind("docs", "v", out var shard) ? shard.ServingAddress : "no collection";

    private RoutingTable Apply(WatchStep step, long revision, StateView changes)
    {
        snapshot = (step == WatchStep.Picture ? ClusterPicture.Empty : snapshot).WithChanges(changes)
            .WithRevisionFrom(new WatchResponse { Step = step, Revision = revision });
        return builder.Apply(new PictureUpdate(step, snapshot, changes));
    }
}
