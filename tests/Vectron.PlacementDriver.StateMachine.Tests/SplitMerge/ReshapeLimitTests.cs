using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Tests.SplitMerge;

/// <summary>Splits and merges stop at the limits of key ranges, shard counts and ids.</summary>
public sealed class ReshapeLimitTests
{
    private static readonly ReshapeStart Split = new(ReshapeKind.Split, [1], [1], 1, CodedMessage.Empty);

    private readonly TestCluster cluster =
        TestCluster.WithWorkers(1, new() { ShardsPerCollection = 3, ReplicationFactor = 1 });

    public ReshapeLimitTests()
    {
        cluster.Register(1, "", WorkerCapability.Split);
        cluster.SendHeartbeat(1);
        cluster.CreateCollection("docs");
        cluster.CreateCollection("other");
        cluster.ReportLeaders();
    }

    [Theory]
    [InlineData(1, 3)] // Another shard lies between them.
    [InlineData(3, 1)] // The key space does not wrap around.
    [InlineData(1, 5)] // The ranges touch, but the collections differ.
    public void Merge_OfShardsThatAreNoNeighbours_IsRefused(ulong first, ulong second)
    {
        var merge = new ReshapeStart(ReshapeKind.Merge, [first, second], [1, 1], first, CodedMessage.Empty);

        FindObstacle(cluster.Current, merge).Should().Be(MessageCode.ShardsNotNeighbours.With(first, second));
    }

    [Fact]
    public void Split_OfASingleKey_IsRefused()
    {
        cluster.SetShard(cluster.Shard(1) with { Range = new KeyRange(0, 0) });

        FindObstacle(cluster.Current, Split).Should().Be(MessageCode.ShardHasOneKey.With(1));
    }

    [Fact]
    public void Split_InACollectionWithTheMostShards_IsRefused()
    {
        var routes = RouteTable.Create(KeyRange.SplitWhole(4_096).Select((range, i) => ((ulong)i + 1, range)));
        var full = cluster.Current.Collections["docs"] with { Routes = routes };
        var state = cluster.Current with { Collections = cluster.Current.Collections.SetItem("docs", full) };

        FindObstacle(state, Split).Should().Be(MessageCode.CollectionHasMostShards.With("docs", 4_096));
    }

    [Fact]
    public void Split_WithOnlyOneShardIdLeft_IsRejected()
    {
        cluster.Machine.Restore(cluster.Current with { NextShardId = uint.MaxValue });

        cluster.Apply(new StartReshapes([Split]))
            .ShouldBeRejected(RejectionReason.LimitReached, MessageCode.ShardIdsUsedUp.With((ulong)uint.MaxValue));
    }

    private static CodedMessage? FindObstacle(PlacementSnapshot state, ReshapeStart start) =>
        ReshapeRule.FindObstacle(new PlacementContext(state), start);
}
