using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Assignments;
using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Placement.Deciders;
using Vectron.PlacementDriver.Domain.Settings;
using Vectron.PlacementDriver.Domain.SplitMerge;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Domain.Tests.Assignments;

public sealed class ListSizeTests
{
    private const int MaxListBytes = 4 << 20;

    private static readonly ClusterSettings LargeCollections = new() { ShardsPerCollection = 4096 };

    [Fact]
    public void Create_ThatWouldMakeAListTooLong_IsRefused()
    {
        var cluster = TestCluster.WithWorkers(3, LargeCollections);
        var created = 0;
        while (cluster.Create($"tenant-{created}") is { IsAccepted: true })
        {
            created++;
        }

        created.Should().BeInRange(2, 4);
        cluster.ListJson(1).Length.Should().BeInRange(MaxListBytes / 2, MaxListBytes);
        cluster.Create("one-more").Message.ToString().Should().Contain("4 MiB");
        ListSize.FindUndeliverable(cluster.Current).Should().BeEmpty();
    }

    [Fact]
    public void Drain_WhileAllOtherListsAreFull_IsRefusedUntilAWorkerJoins()
    {
        var cluster = Fill(TestCluster.WithWorkers(2, LargeCollections with { ReplicationFactor = 1, TrustReplicas = 1 }));

        cluster.Do(new DrainWorker(1)).Message.ToString().Should().Contain(": 1 with a full assignment list");

        cluster.Register(3);
        cluster.Beat(3);
        cluster.Do(new DrainWorker(1)).IsAccepted.Should().BeTrue();
        cluster.ReportLeaders();
        var moves = MovePlan.Next(cluster.Current).Moves;
        moves.Should().NotBeEmpty().And.OnlyContain(move => move.TargetId == 3);
        cluster.Do(new StartMoves([moves[0] with { TargetId = 2 }])).Message.ToString().Should().Contain("4 MiB");
    }

    [Fact]
    public void Split_OnAWorkerWhoseListIsFull_IsNotAllowed()
    {
        var cluster = Fill(TestCluster.WithWorkers(1, LargeCollections with { ReplicationFactor = 1 }));
        cluster.Register(1, "", WorkerCapability.Split);
        cluster.ReportLeaders();

        // The last collection is small, so the limit on shards per collection cannot be the obstacle.
        var shard = cluster.Current.Shards.Values.Last();
        var obstacle = ReshapeRule.FindObstacle(
            new PlacementContext(cluster.Current), new ReshapeStart(ReshapeKind.Split, [shard.Id], [shard.Epoch], shard.Id, CodedMessage.OfText("large")));

        obstacle!.ToString().Should().Contain("4 MiB");
    }

    [Fact]
    public void FindUndeliverable_SearchOnlyWorkerWithTooManyShards_IsReportedAndDoesNotBlockCreation()
    {
        var cluster = TestCluster.WithWorkers(9, LargeCollections);
        cluster.Register(10, capabilities: "search_only");
        cluster.Beat(10);

        for (var number = 0; number < 5; number++)
        {
            cluster.Create($"tenant-{number}").IsAccepted.Should().BeTrue();
        }

        ListSize.FindUndeliverable(cluster.Current).Should().Equal(10UL);
    }

    // Adds smaller and smaller collections until no assignment list has room for another shard.
    private static TestCluster Fill(TestCluster cluster)
    {
        var created = 0;
        for (var shards = LargeCollections.ShardsPerCollection; shards > 0; shards /= 2)
        {
            cluster.Do(new UpdateSettings([new SettingValue("shards_per_collection", shards)])).IsAccepted.Should().BeTrue();
            while (cluster.Create($"tenant-{created:0000}").IsAccepted)
            {
                created++;
            }
        }

        return cluster;
    }
}
