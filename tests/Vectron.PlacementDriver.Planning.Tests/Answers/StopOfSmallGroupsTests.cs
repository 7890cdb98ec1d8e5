using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.StateMachine.Settings;

namespace Vectron.PlacementDriver.Planning.Tests.Answers;

/// <summary>The advice for shards whose replication factor leaves no replica to spare.</summary>
public sealed class StopOfSmallGroupsTests
{
    private readonly TestCluster cluster = TestCluster.WithWorkers(3, new ClusterSettings { ShardsPerCollection = 3 });

    [Theory]
    [InlineData(1, 1UL)]
    [InlineData(1, 1UL, 2UL)]
    public void Forecast_NamesTheCollection_AndAdvisesNoWait(int factor, params ulong[] workerIds)
    {
        Create("cache", factor);

        GetAdvice(workerIds).Should().Contain($"collection 'cache' has the replication factor {factor}")
            .And.NotContainAny("wait until", "after the other");
    }

    [Fact]
    public void Forecast_FactorOfTwo_NamesTheCollection()
    {
        Create("cache", 3);
        var shard = cluster.Current.Shards.Values.First();
        cluster.SetShard(shard with { ReplicationFactor = 2, Replicas = [1, 2], LeaderId = 1 });
        cluster.ReportLeaders();

        GetAdvice(1).Should().Contain("collection 'cache' has the replication factor 2");
    }

    [Fact]
    public void Forecast_OtherShardsLackAReplica_GivesBothReasons()
    {
        Create("cache", 1);
        Create("docs", 3);
        cluster.MarkUnhealthy(3);

        GetAdvice(1).Should().ContainAll("'cache'", "For the other shards, wait until").And.NotContain("'docs'");
    }

    [Fact]
    public void Forecast_ManyCollections_CountsTheRest()
    {
        foreach (var name in new[] { "a", "b", "c", "d", "e" })
        {
            Create(name, 1);
        }

        GetAdvice(1).Should().ContainAll("'c'", "like 2 more collections").And.NotContain("'d'");
    }

    private void Create(string name, int factor)
    {
        cluster.Apply(new UpdateSettings([new SettingValue("replication_factor", factor)]));
        cluster.CreateCollection(name).IsAccepted.Should().BeTrue();
        cluster.ReportLeaders();
    }

    private string GetAdvice(params ulong[] workerIds) =>
        StopForecaster.Forecast(cluster.Current, [.. workerIds]).Sentences[^1];
}
