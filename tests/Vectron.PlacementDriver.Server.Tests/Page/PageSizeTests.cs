using Vectron.PlacementDriver.Planning.Sizes;
using Vectron.PlacementDriver.Server.Page;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;
using Vectron.PlacementDriver.Testing.States;

namespace Vectron.PlacementDriver.Server.Tests.Page;

public sealed class PageSizeTests
{
    [Fact]
    public void Between_ListsOnlyTheSizesThatAreNewChangedOrGone()
    {
        var state = new Fleet("a a a").CreateCollection().State;
        ulong[] ids = [.. state.Shards.Keys];
        var before = Report(state, null, 5, 5, 5, null, 5, null, 5);
        var after = Report(state, 0, null, 5, 6, null, 5, 7, null);

        PageSize.Between(before, after).Should().Equal(
            new PageSize(ids[0], null, 0, 0),
            new PageSize(ids[1], null, null, null),
            new PageSize(ids[3], null, 6, 96),
            new PageSize(ids[6], null, 7, 112),
            new PageSize(ids[7], null, null, null));
    }

    [Fact]
    public void Between_FollowsTheSizeOfACollection()
    {
        var state = new Fleet("a a a").CreateCollection().State;
        var known = Report(state, 1, 1, 1, 1, 1, 1, 1, 1);

        PageSize.Between(null, known).Should().HaveCount(9).And.Contain(new PageSize(0, "docs", 8, 128));
        PageSize.Between(known, SizeMap.Of(state)).Should().Contain(new PageSize(0, "docs", null, null));
    }

    private static SizeMap Report(PlacementSnapshot state, params long?[] counts)
    {
        var loads = state.Shards.Keys.Zip(counts)
            .Where(pair => pair.Second is not null)
            .Select(pair => new ShardLoad(pair.First, pair.Second!.Value, 0));
        var worker = state.Workers[1] with { ShardLoads = [.. loads] };
        return SizeMap.Of(state with { Workers = state.Workers.SetItem(1, worker) });
    }
}
