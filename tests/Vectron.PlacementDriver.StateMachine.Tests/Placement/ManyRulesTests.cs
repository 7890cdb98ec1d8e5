using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;

namespace Vectron.PlacementDriver.StateMachine.Tests.Placement;

/// <summary>Tests the lookups that keep health and plans cheap when the collections' rules differ.</summary>
public sealed class ManyRulesTests
{
    private static readonly ImmutableArray<string> Zones = ["a", "b", "c", "gone"];

    private readonly TestCluster cluster = new();

    public ManyRulesTests()
    {
        for (var number = 1; number <= 6; number++)
        {
            cluster.Register(number, Zones[number % 3], number > 3 ? ["gpu"] : []);
            cluster.SendHeartbeat((ulong)number);
        }
    }

    [Fact]
    public void GetMatchingWorkers_AnyRules_FindsTheWorkersThatTheyAllow()
    {
        var context = new PlacementContext(cluster.Current);

        foreach (var rules in ListAllRules())
        {
            var allowed = cluster.Current.Workers.Values.Where(rules.Allows).ToArray();
            context.GetMatchingWorkers(rules).Known.Workers.Should().Equal(allowed);
            context.GetMatchingWorkers(rules).EligibleWorkers.Should().Equal(allowed);
        }
    }

    [Fact]
    public void GetMatchingWorkers_RulesDifferInZonesWithoutEffect_FindsTheWorkersOnce()
    {
        var context = new PlacementContext(cluster.Current);
        var rules = Enumerable.Range(0, 100).Select(i => new CollectionPlacement([], ["a", "b"], ["b", $"old{i}"]));

        rules.Select(context.GetMatchingWorkers).Distinct().Should().ContainSingle();
    }

    [Fact]
    public void GetRules_ZoneWithoutEffect_IsKept()
    {
        var rules = new CollectionPlacement([], ["a", "b", "gone"], []);
        CreateCollection(rules);
        var context = new PlacementContext(cluster.Current);

        context.GetMatchingWorkers(cluster.Shard(1)).Rules.UseZones.Should().Equal("a", "b");
        context.GetRules(cluster.Shard(1)).Should().Be(rules);
    }

    [Fact]
    public void DifferentRules_DifferInOrderAndHash()
    {
        var rules = ListAllRules().ToArray();

        new SortedSet<CollectionPlacement>(rules, RulesComparer.Instance).Should().HaveSameCount(rules);
        rules.Select(each => each.GetHashCode()).Should().OnlyHaveUniqueItems();
    }

    [Fact]
    public void MessagesWithDifferentArguments_DifferInHash() => Zones
        .Select(zone => MessageCode.LacksOtherZone.With(zone).GetHashCode())
        .Should().OnlyHaveUniqueItems();

    [Theory]
    [InlineData(1)]
    [InlineData(5)]
    public void TargetPools_AfterMoves_UpdatesAPoolForRulesOnlyWhenAsked(int moveCount)
    {
        CreateCollection(new CollectionPlacement([], ["a"], []));
        var context = new PlacementContext(cluster.Current);
        var pools = new TargetPools(context);
        var restricted = context.GetMatchingWorkers(new CollectionPlacement([], ["b"], []));
        var inRestrictedPool = pools.Get(restricted).Find(1)!;
        var inFullPool = pools.Get(context.GetMatchingWorkers(CollectionPlacement.Default)).Find(1)!;

        foreach (var shard in cluster.Current.Shards.Values.Take(moveCount))
        {
            context.InFlight.Add(shard, MoveKind.Rule, shard.Replicas[0], targetId: 1);
            pools.AddMove(shard.Replicas[0], targetId: 1);
        }

        (inFullPool.ReplicaCount, inRestrictedPool.ReplicaCount).Should().Be((moveCount, 0));
        pools.Get(restricted).Find(1)!.ReplicaCount.Should().Be(moveCount);
    }

    [Theory]
    [InlineData(6, false)]
    [InlineData(7, true)]
    public void CollectionSpread_OfFewShards_NeedsNoSharesToTellWhetherAWorkerHasSeveral(int shardCount, bool isShared)
    {
        CreateCollection(CollectionPlacement.Default);
        var shards = cluster.Current.Shards.Values.Take(shardCount);

        var spread = new CollectionSpread(() => throw new InvalidOperationException(), shards, shardCount);

        spread.HasSharedWorker.Should().Be(isShared);
    }

    private static IEnumerable<CollectionPlacement> ListAllRules() =>
        from capabilities in ListSubsets(["gpu"])
        from used in ListSubsets(Zones)
        from avoided in ListSubsets(Zones)
        select new CollectionPlacement(capabilities, used, avoided);

    private static IEnumerable<ImmutableArray<string>> ListSubsets(ImmutableArray<string> names) =>
        Enumerable.Range(0, 1 << names.Length)
            .Select(bits => names.Where((_, i) => (bits & (1 << i)) != 0).ToImmutableArray());

    private void CreateCollection(CollectionPlacement rules)
    {
        var options = new CollectionOptions(
            Shards: 8, ReplicationFactor: 1, rules, DeleteProtected: false, Forced: false);
        cluster.Apply(new CreateCollection("docs", 4, Distance.Cosine) { Options = options })
            .IsAccepted.Should().BeTrue();
    }
}
