using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Watching;

public sealed class WatchUpdateFormatterTests
{
    [Theory]
    [InlineData(0, 0, "shard 1 of docs: epoch 1 -> 2")]
    [InlineData(0, 3, "shard 1 of docs: leader - -> 3, epoch 1 -> 2")]
    [InlineData(3, 0, "shard 1 of docs: leader 3 -> -, epoch 1 -> 2")]
    public void ShardChange_MentionsTheLeaderOnlyIfItChanged(ulong oldLeader, ulong newLeader, string expected)
    {
        var before = ClusterPicture.Empty.WithChanges(CreateView(oldLeader, epoch: 1));
        var changes = CreateView(newLeader, epoch: 2);

        WatchUpdateFormatter.Describe(new PictureUpdate(WatchStep.Changes, before.WithChanges(changes), changes), before).Should().Equal(expected);
    }

    [Theory]
    [InlineData("docs", 1, 3, true, "collection docs: not protected -> protected")]
    [InlineData("docs", 1, 5, false, "collection docs: replication factor 3 -> 5")]
    [InlineData("docs", 2, 3, false, "collection docs deleted and created again, dimension 8, dot")]
    [InlineData("news", 2, 3, false, "collection news created, dimension 8, dot")]
    public void Collection_IsCalledCreatedOnlyIfItIsNew(
        string name, long createdUnixMs, int factor, bool isProtected, string expected)
    {
        var before = ClusterPicture.Empty.WithChanges(CreateCollectionView("docs", 1, 3, isProtected: false));

        Describe(before, CreateCollectionView(name, createdUnixMs, factor, isProtected)).Should().Equal(expected);
    }

    [Fact]
    public void RemovedNode_IsMentioned() =>
        Describe(ClusterPicture.Empty, new StateView { RemovedNodeIds = { 3 } }).Should().Equal("node 3 removed");

    private static IEnumerable<string> Describe(ClusterPicture before, StateView changes)
    {
        var update = new PictureUpdate(WatchStep.Changes, before.WithChanges(changes), changes);
        return WatchUpdateFormatter.Describe(update, before);
    }

    private static StateView CreateCollectionView(string name, long createdUnixMs, int factor, bool isProtected)
    {
        var collection = new CollectionView
        {
            Name = name,
            Dimension = 8,
            Distance = "dot",
            CreatedUnixMs = createdUnixMs,
            ReplicationFactor = factor,
            DeleteProtected = isProtected,
        };
        return new StateView { Collections = { collection } };
    }

    private static StateView CreateView(ulong leaderId, ulong epoch) =>
        new() { Shards = { new ShardView { ShardId = 1, Collection = "docs", LeaderId = leaderId, Epoch = epoch } } };
}
