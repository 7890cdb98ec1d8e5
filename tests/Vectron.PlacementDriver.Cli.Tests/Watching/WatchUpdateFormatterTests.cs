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

    private static StateView CreateView(ulong leaderId, ulong epoch) =>
        new() { Shards = { new ShardView { ShardId = 1, Collection = "docs", LeaderId = leaderId, Epoch = epoch } } };
}
