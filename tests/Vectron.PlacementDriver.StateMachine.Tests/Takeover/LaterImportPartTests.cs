using Vectron.PlacementDriver.Routing;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Restoring;
using Vectron.PlacementDriver.StateMachine.Takeover;

namespace Vectron.PlacementDriver.StateMachine.Tests.Takeover;

/// <summary>The second part of an import is checked against the first part.</summary>
public sealed class LaterImportPartTests
{
    private static readonly ImportCluster SecondPart = new(new string('a', 32), "old:1", Part: 1, Parts: 2, [], [], []);

    private readonly TestCluster cluster = new();

    public LaterImportPartTests()
    {
        var firstPart = SecondPart with
        {
            Part = 0,
            Workers =
            [
                new ImportedWorker(1, "a:1", "a:2", SearchOnly: false, Healthy: true),
                new ImportedWorker(2, "b:1", "b:2", SearchOnly: true, Healthy: true),
                new ImportedWorker(3, "c:1", "c:2", SearchOnly: false, Healthy: false),
            ],
            Rerankers = [new ImportedReranker(1, "r:1")],
        };
        cluster.Apply(firstPart).IsAccepted.Should().BeTrue();
    }

    [Theory]
    [InlineData(1, "s:1")]
    [InlineData(2, "r:1")]
    public void Reranker_WithAnEarlierIdOrAddress_IsRefused(ulong id, string address)
    {
        var part = SecondPart with { Rerankers = [new ImportedReranker(id, address)] };

        part.FindObstacle(cluster.Current).Should().Be(MessageCode.ImportedRerankerTwice.With(id, address, 1, "r:1"));
    }

    [Theory]
    [InlineData(2)] // Search-only.
    [InlineData(3)] // Unhealthy.
    [InlineData(4)] // Unknown.
    public void Replica_OnAnUnfitWorker_IsRefused(ulong workerId) =>
        PartWithReplicaOn(workerId).FindObstacle(cluster.Current)
            .Should().Be(MessageCode.ImportedReplicaWithoutWorker.With(1, workerId));

    [Fact]
    public void Restore_BetweenTwoParts_IsRefusedBecauseOfTheImport()
    {
        var outcome = cluster.Apply(new BeginRestore(""));

        outcome.IsAccepted.Should().BeFalse();
        outcome.Message.Should().Be(cluster.Current.Freeze!.Reason.ToString());
    }

    [Fact]
    public void Part_WithANewRerankerAndAFitWorker_HasNoObstacle()
    {
        var part = PartWithReplicaOn(1) with { Rerankers = [new ImportedReranker(2, "s:1")] };

        part.FindObstacle(cluster.Current).Should().BeNull();
    }

    private static ImportCluster PartWithReplicaOn(ulong workerId)
    {
        var shard = new ImportedShard(1, new KeyRange(0, ulong.MaxValue), Epoch: 1, [workerId], LeaderId: workerId);
        return SecondPart with { Collections = [new ImportedCollection("docs", 4, Distance.Cosine, 1, [shard])] };
    }
}
