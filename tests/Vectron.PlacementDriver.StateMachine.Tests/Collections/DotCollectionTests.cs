using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Tests.Collections;

/// <summary>Tests which workers may get a new collection with the distance <c>dot</c>.</summary>
public sealed class DotCollectionTests
{
    private static readonly CreateCollection Creation = new("docs", 4, Distance.Dot);

    // One letter per worker: it writes or only searches. A capital letter announces dot.
    [Theory]
    [InlineData("w", 1)]
    [InlineData("www", 1)]
    [InlineData("WWw", 3)]
    [InlineData("WWWs", 4)]
    public void Create_WithAWorkerThatWouldRankWrongly_IsRefusedAndNamesCosine(string workers, int workerId)
    {
        var outcome = CreateCluster(workers).Apply(Creation);

        outcome.Reason.Should().Be(RejectionReason.FailedPrecondition);
        outcome.Message.ToString().Should().Match($"*worker {workerId} does not announce*equal length, cosine*");
    }

    [Theory]
    [InlineData("W", "1")]
    [InlineData("WWWS", "1 2 3")]
    [InlineData("wWWwW", "2 3 5")]
    public void Create_WithEnoughWorkersThatAnnounceDot_UsesAndRequiresOnlyThose(string workers, string expectedIds)
    {
        var cluster = CreateCluster(workers);

        cluster.Apply(Creation).IsAccepted.Should().BeTrue();

        cluster.Current.Shards.Values.Select(shard => string.Join(' ', shard.Replicas.Order()))
            .Should().AllBe(expectedIds);
        cluster.Current.Collections["docs"].Placement.RequiredCapabilities.Should().Equal(WorkerCapability.Dot);
    }

    [Theory]
    [InlineData(WorkerCapability.Dot, true)]
    [InlineData("other", false)]
    public void SearchOnlyWorker_ThatJoinsLater_IsRoutedOnlyWithDot(string capability, bool isRouted)
    {
        var cluster = CreateCluster("WWW");
        cluster.Apply(Creation);
        cluster.ReportLeaders();

        cluster.Register(4, "", WorkerCapability.SearchOnly, WorkerCapability.Backfill, capability);
        cluster.Apply(TestCluster.Heartbeat(4) with { RunningShards = [.. cluster.Current.Shards.Keys] });

        ShardRouter.FindWorkers(cluster.Current, cluster.Current.Collections["docs"]).Any(worker => worker.Id == 4)
            .Should().Be(isRouted);
    }

    [Fact]
    public void Create_WithoutAnyWorker_SaysThat() =>
        CreateCluster("").Apply(Creation).Message.ToString().Should().StartWith("no worker is eligible");

    [Fact]
    public void Create_Forced_IsStillRefused()
    {
        var options = new CollectionOptions(1, 3, CollectionPlacement.Default, DeleteProtected: false, Forced: true);

        CreateCluster("www").Apply(Creation with { Options = options }).IsAccepted.Should().BeFalse();
    }

    [Fact]
    public void CollectionOfTheLevelBefore_StaysAsItIs()
    {
        var cluster = CreateCluster("www", Level12.AnnouncedDot - 1);
        cluster.Apply(Creation).IsAccepted.Should().BeTrue();

        cluster.Apply(new RaiseFeatureLevel(Level12.AnnouncedDot)).IsAccepted.Should().BeTrue();

        cluster.Current.Collections["docs"].Placement.Should().Be(CollectionPlacement.Default);
        cluster.Apply(Creation).Reason.Should().Be(RejectionReason.AlreadyExists);
    }

    private static TestCluster CreateCluster(string workers, int featureLevel = FeatureLevels.Newest)
    {
        var cluster = TestCluster.WithWorkers(0, new ClusterSettings { ShardsPerCollection = 4 }, featureLevel);
        foreach (var (index, kind) in workers.Index())
        {
            var role = kind is 's' or 'S' ? WorkerCapability.SearchOnly : WorkerCapability.Write;
            string[] capabilities = char.IsUpper(kind) ? [role, WorkerCapability.Dot] : [role];
            cluster.SendHeartbeat(cluster.Register(index + 1, "", capabilities).Id);
        }

        return cluster;
    }
}
