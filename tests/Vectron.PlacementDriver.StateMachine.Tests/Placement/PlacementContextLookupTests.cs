using Vectron.PlacementDriver.StateMachine.Assignments;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;

namespace Vectron.PlacementDriver.StateMachine.Tests.Placement;

/// <summary>Tests the cached lookups that deciders make through their context.</summary>
public sealed class PlacementContextLookupTests
{
    private readonly TestCluster cluster = TestCluster.WithOneShard();

    [Fact]
    public void GetMatchingWorkers_DeletedCollection_AppliesNoRules()
    {
        cluster.DeleteCollection("docs");

        var workers = new PlacementContext(cluster.Current).GetMatchingWorkers(cluster.Shard(1));

        workers.Rules.Should().Be(CollectionPlacement.Default);
    }

    [Theory]
    [InlineData(1_000, Verdict.Yes, nameof(MessageCode.DeciderListHasRoom))]
    [InlineData(12_000, Verdict.No, nameof(MessageCode.DeciderListFull))]
    public void ListSizeDecider_LongList_DecidesByItsBytes(int shardCount, Verdict verdict, string explanation)
    {
        var shard = cluster.Shard(1);
        var shards = Enumerable.Range(1, shardCount).ToDictionary(id => (ulong)id, id => shard with { Id = (ulong)id });
        var state = cluster.Current with { Shards = cluster.Current.Shards.SetItems(shards) };
        state = state with { AssignmentBytes = AssignmentBytes.Of(state) };
        var worker = cluster.Worker(1) with { Shards = [.. shards.Keys] };
        var request = new PlacementRequest(new PlacementContext(state), worker, shard);
        var decider = new AssignmentListSizeDecider();

        decider.Evaluate(request).Should().Be(verdict);
        decider.Explain(request).Code.ToString().Should().Be(explanation);
    }
}
