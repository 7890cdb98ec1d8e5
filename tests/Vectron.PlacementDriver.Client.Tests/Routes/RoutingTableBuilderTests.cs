using Vectron.PlacementDriver.Client.Routes;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Client.Tests.Routes;

public sealed class RoutingTableBuilderTests
{
    private readonly RoutingTableBuilder builder = new();
    private ClusterPicture picture = ClusterPicture.Empty;

    [Fact]
    public void Find_PrefersTheLeaderThenAServingReplica()
    {
        var table = Apply(WatchStep.Picture, 1, Cluster());
        Address(table).Should().Be("w2:1", "worker 2 is the leader");

        table = Apply(WatchStep.Changes, 2, new StateView { Workers = { Worker(2, serving: false) } });
        Address(table).Should().Be("w1:1", "the leader is down");

        table = Apply(WatchStep.Changes, 3, new StateView { Workers = { Worker(1, serving: false), Worker(3, serving: false) } });
        Address(table).Should().BeEmpty("no replica is serving");
        table.Revision.Should().Be(3);
    }

    [Fact]
    public void Find_UnknownCollection_ReturnsFalse() =>
        Apply(WatchStep.Picture, 1, Cluster()).TryFind("nothing", "v", out _).Should().BeFalse();

    [Fact]
    public void Update_CollectionDeletedAndRecreated_HasTheNewShards()
    {
        Apply(WatchStep.Picture, 1, Cluster());

        // A routes watch drops the shards of a deleted collection immediately.
        var afterDelete = Apply(WatchStep.Changes, 2, new StateView { RemovedCollections = { "docs" }, RemovedShardIds = { 1 } });
        var afterRecreate = Apply(WatchStep.Changes, 3, new StateView { Collections = { new CollectionView { Name = "docs" } }, Shards = { Shard(9, 3) } });

        afterDelete.TryFind("docs", "v", out _).Should().BeFalse();
        afterRecreate.TryFind("docs", "v", out var shard).Should().BeTrue();
        shard!.Id.Should().Be(9);
    }

    [Fact]
    public void Update_ProgressMessage_KeepsRoutesAndAdvancesRevision()
    {
        var before = Apply(WatchStep.Picture, 1, Cluster());

        var after = Apply(WatchStep.Progress, 8, new StateView());

        after.Collections.Should().BeSameAs(before.Collections);
        after.Revision.Should().Be(8);
    }

    private static StateView Cluster() => new()
    {
        Workers = { Worker(1, serving: true), Worker(2, serving: true), Worker(3, serving: true) },
        Collections = { new CollectionView { Name = "docs" } },
        Shards = { Shard(1, 2) },
    };

    private static WorkerView Worker(ulong id, bool serving) => new() { WorkerId = id, GrpcAddress = $"w{id}:1", Serving = serving };

    private static ShardView Shard(ulong id, ulong leader) => new()
    {
        ShardId = id,
        Collection = "docs",
        KeyRangeEnd = ulong.MaxValue,
        Epoch = 1,
        LeaderId = leader,
        Replicas = { 1, 2, 3 },
    };

    private static string Address(RoutingTable table) =>
        table.TryFind("docs", "v", out var shard) ? shard.ServingAddress : "no collection";

    private RoutingTable Apply(WatchStep step, long revision, StateView changes)
    {
        picture = (step == WatchStep.Picture ? ClusterPicture.Empty : picture).With(changes)
            .At(new WatchResponse { Step = step, Revision = revision });
        return builder.Apply(new PictureUpdate(step, picture, changes));
    }
}
