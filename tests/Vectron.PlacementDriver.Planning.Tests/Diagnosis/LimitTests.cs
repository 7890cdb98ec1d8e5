using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Warnings;
using Vectron.PlacementDriver.StateMachine.Access;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <summary>A cluster warns before it reaches a limit, or overloads its workers.</summary>
public sealed class LimitTests
{
    [Theory]
    [InlineData(10, 1_000, 1, 8, "8 collections, 80 % of max_collections=10")]
    [InlineData(100, 100, 4, 20, "80 shards, 80 % of max_shards=100")]
    [InlineData(100, 100, 60, 1, "60 shards, 60 % of max_shards=100")]
    public void Warning_ComesBeforeTheFirstRefusal(
        int maxCollections, int maxShards, int shardsPerCollection, int firstWarnedCount, string words)
    {
        var cluster = TestCluster.WithWorkers(3, new ClusterSettings
        {
            MaxCollections = maxCollections,
            MaxShards = maxShards,
            ShardsPerCollection = shardsPerCollection,
        });
        for (var i = 0; i < firstWarnedCount; i++)
        {
            cluster.Current.GetFinding("limits").Should().BeNull();
            cluster.CreateCollection($"c{i}").IsAccepted.Should().BeTrue();
        }

        var finding = cluster.Current.GetFinding("limits")!;
        finding.Problem.Should().Contain(words);
        finding.DegradesCluster.Should().BeFalse();
    }

    [Fact]
    public void Limits_GiveEachShare_AndAFullOneIsOnlyARisk()
    {
        var settings = new ClusterSettings { MaxWorkers = 3, MaxCollections = 4, MaxShards = 160 };
        var cluster = TestCluster.WithWorkers(3, settings);
        cluster.CreateCollection("docs");

        var shares = HealthReport.Of(cluster.Current).Limits.ToDictionary(limit => limit.Name, limit => limit.Share);

        shares.Should().HaveCount(6).And.Contain("max_workers", 1).And.Contain("max_collections", 0.25)
            .And.Contain("max_shards", 0.1);
        var listBytes = cluster.GetAssignmentsJson(1).Length;
        (shares["assignment_list"] * (4 << 20)).Should().BeInRange(listBytes, listBytes * 1.5);
        cluster.Current.GetFinding("limits")!.DegradesCluster.Should().BeFalse();
    }

    [Theory]
    [InlineData(23_999, false)]
    [InlineData(24_000, true)]
    public void RevokedNames_AreAnnouncedFromFourFifthsOfTheirLimit(int count, bool isAnnounced)
    {
        var names = Enumerable.Range(10_000, count).Select(number => new Revocation($"{number}", 1, 1));
        var state = TestCluster.WithWorkers(3).Current with { Revocations = [.. names] };

        (state.GetFinding("limits") is not null).Should().Be(isAnnounced);
    }

    [Theory]
    [Trait("Category", "Long")]
    [InlineData(500)]
    [InlineData(3_400)]
    public void LongLists_AreAnnouncedBeforeACollectionIsRefused(int shardsPerCollection)
    {
        var cluster = TestCluster.WithWorkers(3, new ClusterSettings { ShardsPerCollection = shardsPerCollection });
        cluster.CreateCollection("first");
        cluster.Current.GetFinding("limits").Should().BeNull();

        var count = 0;
        while (cluster.CreateCollection($"c{count}").IsAccepted)
        {
            count++;
        }

        cluster.Current.GetFindingsText("limits").Should().Contain("4 MiB").And.Contain("shards_per_collection");
    }

    [Fact]
    [Trait("Category", "Long")]
    public void FullLists_AreNotRelievedByNewWorkers_UnlessTheCollectionUsesOnlyTheirZone()
    {
        var cluster = TestCluster.WithWorkers(3, new ClusterSettings { ShardsPerCollection = 1_000 });
        CreateUntilRefused(cluster);
        foreach (var number in Enumerable.Range(4, 3))
        {
            cluster.SendHeartbeat(cluster.Register(number, zone: "new").Id);
        }

        var refusal = CreateUntilRefused(cluster);

        cluster.Worker(4).Shards.Count.Should().BeLessThan(cluster.Worker(1).Shards.Count / 2);
        refusal.Should().Contain("Delete collections").And.NotContain("Add workers");
        cluster.Current.GetFindingsText("limits").Should().ContainAll("alone do not help", "vectron-pd rebalance");
        var newZone = CollectionPlacement.Default with { UseZones = ["new"] };
        var options = new CollectionOptions(Shards: 0, ReplicationFactor: 0, newZone, false, Forced: false);
        cluster.Apply(new CreateCollection("docs", 4, Distance.Cosine) { Options = options }).IsAccepted.Should().BeTrue();
    }

    [Theory]
    [InlineData(2, 499, false)]
    [InlineData(2, 500, true)]
    [InlineData(0, 500, false)]
    public void Worker_IsCrowdedFrom250ReplicasForEachKnownCore(int cores, int shardCount, bool isCrowded)
    {
        var cluster = TestCluster.WithWorkers(
            0, new ClusterSettings { ShardsPerCollection = shardCount, ReplicationFactor = 1 });
        cluster.Apply(TestCluster.Registration(1) with { Resources = new WorkerResources(cores, 0, 0) });
        cluster.SendHeartbeat(1);
        var creation = new CreateCollection("docs", 4, Distance.Cosine);

        cluster.Apply(creation).IsAccepted.Should().BeTrue();

        var finding = cluster.Current.GetFinding("worker-crowded");
        (finding is not null).Should().Be(isCrowded);
        (finding is { DegradesCluster: true }).Should().BeFalse();
        ChangeWarnings.Of(creation, cluster.Current, cluster.Current)
            .Any(warning => warning.Contains("500 replicas on 2 cores", StringComparison.Ordinal))
            .Should().Be(isCrowded);
    }

    private static string CreateUntilRefused(TestCluster cluster)
    {
        while (true)
        {
            var outcome = cluster.CreateCollection($"c{cluster.Current.Collections.Count}");
            if (!outcome.IsAccepted)
            {
                return outcome.Message.ToString();
            }
        }
    }
}
