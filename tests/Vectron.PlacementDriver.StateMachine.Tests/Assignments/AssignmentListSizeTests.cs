using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Assignments;

public sealed class AssignmentListSizeTests
{
    private const int MaxListBytes = 4 << 20;

    private static readonly ClusterSettings LargeCollectionSettings = new() { ShardsPerCollection = 4096 };

    [Theory]
    [InlineData("plain", 7)]
    [InlineData("<d\u00F6cs> \U0001F600", 7)]
    [InlineData("plain", 9)]
    public void EstimateLargestActiveEntry_IsTheSizeOfTheWorstShard(string name, int replicaCount)
    {
        var cluster = TestCluster.WithWorkers(
            9, new ClusterSettings { ShardsPerCollection = 1, ReplicationFactor = 7 });
        cluster.CreateCollection("a").IsAccepted.Should().BeTrue();
        cluster.CreateCollection(name).IsAccepted.Should().BeTrue();
        var draft = new PlacementDraft(cluster.Current, cluster.Current.ClockUnixMs);
        var worst = cluster.Shard(2) with { Replicas = [.. cluster.Current.Workers.Keys.Take(replicaCount)] };
        draft.Put(worst);

        AssignmentListSize.EstimateLargestActiveEntry(draft)
            .Should().Be(AssignmentListSize.EstimateEntry(draft, worst));
    }

    [Fact]
    [Trait("Category", "Long")]
    public void CreateCollection_WhileDeletedShardsWithALongNameFillTheLists_IsRefused()
    {
        var cluster = TestCluster.WithWorkers(
            1, new ClusterSettings { ShardsPerCollection = 2_500, ReplicationFactor = 1 });
        var longName = new string('<', 200);
        cluster.CreateCollection(longName).IsAccepted.Should().BeTrue();
        cluster.ReportLeaders();
        cluster.Apply(new StateMachine.Collections.DeleteCollection(longName)).IsAccepted.Should().BeTrue();

        cluster.CreateCollection("a").Message.ToString().Should().Contain("4 MiB");
    }

    [Theory]
    [InlineData(Level12.AnswerLimits - 1, true)]
    [InlineData(Level12.AnswerLimits, false)]
    public void CreateCollection_ThatWouldOverfillAShortListOfLongNames_IsRefused(int featureLevel, bool isAccepted)
    {
        var cluster = TestCluster.WithWorkers(
            1, new ClusterSettings { ShardsPerCollection = 900, ReplicationFactor = 1 }, featureLevel);
        cluster.CreateCollection(new string('<', 255)).IsAccepted.Should().BeTrue();
        cluster.Apply(new UpdateSettings([new SettingValue("shards_per_collection", 1_800)]));

        cluster.CreateCollection(new string('>', 255)).IsAccepted.Should().Be(isAccepted);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void CreateCollection_ThatWouldMakeAnAssignmentListTooLarge_IsRefused()
    {
        var cluster = TestCluster.WithWorkers(3, LargeCollectionSettings);
        var createdCount = 0;
        while (cluster.CreateCollection($"tenant-{createdCount}") is { IsAccepted: true })
        {
            createdCount.Should().BeLessThan(50, "the size limit should refuse a collection");
            createdCount++;
        }

        createdCount.Should().BeInRange(2, 4);
        cluster.GetAssignmentsJson(1).Length.Should().BeInRange(MaxListBytes / 2, MaxListBytes);
        cluster.CreateCollection("one-more").Message.ToString().Should().Contain("4 MiB");
        AssignmentListSize.FindUndeliverable(cluster.Current).Should().BeEmpty();
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Drain_WhileAllOtherAssignmentListsAreFull_IsRefusedUntilAWorkerJoins()
    {
        var cluster = FillAssignmentLists(TestCluster.WithWorkers(2, LargeCollectionSettings with { ReplicationFactor = 1, TrustReplicas = 1 }));

        // The "1" in the message is a count: one worker (worker 2) has a full assignment list.
        cluster.Apply(new DrainWorker(1)).Message.ToString().Should().Contain(": 1 with a full assignment list");

        cluster.Register(3);
        cluster.SendHeartbeat(3);
        cluster.Apply(new DrainWorker(1)).IsAccepted.Should().BeTrue();
        cluster.ReportLeaders();
        var moves = MovePlan.CreateForNextMoves(cluster.Current).Moves;
        moves.Should().NotBeEmpty().And.OnlyContain(move => move.TargetId == 3);
        cluster.Apply(new StartMoves([moves[0] with { TargetId = 2 }])).Message.ToString().Should().Contain("4 MiB");
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Split_OnAWorkerWhoseAssignmentListIsFull_IsNotAllowed()
    {
        var cluster = FillAssignmentLists(TestCluster.WithWorkers(1, LargeCollectionSettings with { ReplicationFactor = 1 }));
        cluster.Register(1, "", WorkerCapability.Split);
        cluster.ReportLeaders();

        // The last collection is small, so the limit on shards per collection cannot be the obstacle.
        var shard = cluster.Current.Shards.Values.Last();
        var obstacle = ReshapeRule.FindObstacle(
            new PlacementContext(cluster.Current), new ReshapeStart(ReshapeKind.Split, [shard.Id], [shard.Epoch], shard.Id, CodedMessage.FromText("large")));

        obstacle!.ToString().Should().Contain("4 MiB");
    }

    [Fact]
    [Trait("Category", "Long")]
    public void CreateCollection_ThatWouldOverfillTheListOfASearchOnlyWorker_IsRefused()
    {
        var cluster = TestCluster.WithWorkers(9, LargeCollectionSettings);
        cluster.Register(10, capabilities: "search_only");
        cluster.SendHeartbeat(10);

        FillAssignmentLists(cluster);

        cluster.CreateCollection("one-more").Message.ToString().Should().ContainAll("search-only worker 10", "4 MiB");
        cluster.GetAssignmentsJson(10).Length.Should().BeInRange(MaxListBytes / 2, MaxListBytes);
    }

    [Theory]
    [Trait("Category", "Long")]
    [InlineData(Level12.AnswerLimits - 1, true)]
    [InlineData(Level12.AnswerLimits, false)]
    public void Register_NewSearchOnlyWorkerWhoseListWouldBeTooLong_IsRefused(int featureLevel, bool isAccepted)
    {
        var cluster = TestCluster.WithWorkers(9, LargeCollectionSettings, featureLevel);
        for (var number = 0; number < 5; number++)
        {
            cluster.CreateCollection($"tenant-{number}").IsAccepted.Should().BeTrue();
        }

        cluster.Register(10, capabilities: "search_only").IsAccepted.Should().Be(isAccepted);
        cluster.Register(11).IsAccepted.Should().BeTrue();
    }

    [Fact]
    [Trait("Category", "Long")]
    public void FindUndeliverable_SearchOnlyWorkerThatWasAwayWhileTheClusterGrew_RegistersAgainAndIsReported()
    {
        var cluster = TestCluster.WithWorkers(9, LargeCollectionSettings);
        cluster.Register(10, capabilities: "search_only");
        cluster.MarkUnhealthy(10);

        for (var number = 0; number < 5; number++)
        {
            cluster.CreateCollection($"tenant-{number}").IsAccepted.Should().BeTrue();
        }

        cluster.Register(10, capabilities: "search_only").IsAccepted.Should().BeTrue();
        cluster.SendHeartbeat(10);

        AssignmentListSize.FindUndeliverable(cluster.Current).Should().Equal(10UL);
    }

    // Adds smaller and smaller collections until no assignment list has room for another shard.
    private static TestCluster FillAssignmentLists(TestCluster cluster)
    {
        var createdCount = 0;
        for (var shards = LargeCollectionSettings.ShardsPerCollection; shards > 0; shards /= 2)
        {
            cluster.Apply(new UpdateSettings([new SettingValue("shards_per_collection", shards)])).IsAccepted.Should().BeTrue();
            while (cluster.CreateCollection($"tenant-{createdCount:0000}").IsAccepted)
            {
                createdCount.Should().BeLessThan(50, "the size limit should refuse a collection");
                createdCount++;
            }
        }

        return cluster;
    }
}
