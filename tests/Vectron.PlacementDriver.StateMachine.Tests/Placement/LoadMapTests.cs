using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Tests.Placement;

public sealed class LoadMapTests
{
    private readonly TestCluster cluster = TestCluster.WithWorkers(3, new ClusterSettings { ShardsPerCollection = 16 });

    public LoadMapTests() => cluster.CreateCollection("docs");

    [Theory]
    [InlineData(9_999, false)]
    [InlineData(10_000, true)]
    public void OnlyBusyShard_IsHotFromTenQueriesASecond(long milliQueryRate, bool isHot) =>
        CreateMap(new ShardLoad(1, Vectors: 5, milliQueryRate)).IsHot(1).Should().Be(isHot);

    [Fact]
    public void HasReportFor_IsTrueOnlyForActiveShardsThatWereReported()
    {
        cluster.SetShard(cluster.Shard(2) with { Retiring = true });

        var map = CreateMap(new ShardLoad(1, 0, 0), new ShardLoad(2, 0, 0));

        cluster.Current.Shards.Values.Select(shard => shard.Id).Where(map.HasReportFor).Should().Equal(1);
    }

    private LoadMap CreateMap(params ShardLoad[] loads)
    {
        var reporter = cluster.Worker(1) with { ShardLoads = [.. loads] };
        return LoadMap.Of(cluster.Current with { Workers = cluster.Current.Workers.SetItem(1, reporter) });
    }
}
