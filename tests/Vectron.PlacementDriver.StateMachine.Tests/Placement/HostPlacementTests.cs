using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Placement.Deciders;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.StateMachine.Tests.Placement;

/// <summary>Tests hosts as the lowest failure domain. "a/1@x" is a worker in zone a, in rack 1 and on host x.</summary>
public sealed class HostPlacementTests
{
    private const string ThreeOnEachOfThreeHosts = "a@x a@x a@x a@y a@y a@y a@z a@z a@z";
    private const int LevelBefore = Level12.HostSpread - 1;

    [Theory]
    [InlineData(ThreeOnEachOfThreeHosts, 3, "1 1 1")]
    [InlineData(ThreeOnEachOfThreeHosts, 5, "2 2 1")]
    [InlineData(ThreeOnEachOfThreeHosts, 7, "3 2 2")]
    [InlineData("@x @x @x @x @y @z", 3, "1 1 1")]
    [InlineData("a@x a@x a@x a@y a@y a@y", 3, "2 1")]
    [InlineData("a@x a@x a@x a@x", 3, "3")]
    [InlineData("a@x a@x a@y a@y b@z b@z", 3, "1 1 1")]
    [InlineData("a/1@x a/2@x a/3@y a/4@y a/5@z a/6@z", 3, "1 1 1")]
    public void Create_SpreadsEachShardOverTheHosts(string workers, int factor, string expectedCounts)
    {
        var fleet = Create(new Fleet(workers), shards: 24, factor);

        fleet.Shards.Select(shard => CountByHost(fleet, shard)).Should().AllBe(expectedCounts);
    }

    [Fact]
    public void Create_KnowsTheSpellingsOfOneHost()
    {
        var fleet = Create(new Fleet("a@x a@X. a@localhost a@127.0.0.1 a@[::1] a@y"), shards: 12);

        fleet.Shards.Should().OnlyContain(
            shard => shard.Replicas.Count(id => id <= 2) == 1 && shard.Replicas.Contains(6UL));
    }

    [Fact]
    public void Create_PrefersAnEmptierZoneToAFreeHost()
    {
        var fleet = Create(new Fleet("a@x a@x a@x b b b b b"), shards: 8, factor: 5);

        fleet.Shards.Should().OnlyContain(shard => shard.Replicas.Count(id => id <= 3) == 2);
    }

    [Theory]
    [InlineData(ThreeOnEachOfThreeHosts)]
    [InlineData("a@x a@x a@y a@y a@z a@w")]
    public void Create_LoadsTheWorkersEvenly_AndLeavesNothingToMove(string workers)
    {
        var fleet = Create(new Fleet(workers), shards: 18);

        fleet.State.Workers.Values.Select(worker => worker.Shards.Count).Distinct().Should().ContainSingle();
        MovePlanner.Plan(fleet.State).Should().BeEmpty();
    }

    [Fact]
    public void AtTheLevelBefore_HostsPlayNoPart()
    {
        var sharing = Create(new Fleet(ThreeOnEachOfThreeHosts, LevelBefore), shards: 16);
        var apart = Create(new Fleet("a a a a a a a a a", LevelBefore), shards: 16);

        sharing.Shards.Select(shard => string.Join(' ', shard.Replicas))
            .Should().Equal(apart.Shards.Select(shard => string.Join(' ', shard.Replicas)));
        MovePlanner.Plan(sharing.State).Should().BeEmpty();
    }

    [Theory]
    [InlineData(Level12.HostSpread, 2, Verdict.Yes)]
    [InlineData(Level12.HostSpread, 1, Verdict.No)]
    [InlineData(LevelBefore, 1, Verdict.Yes)]
    public void BalancingMove_ToTheHostOfAnotherReplica_IsRefused(int featureLevel, ulong sourceId, Verdict expected)
    {
        var state = Create(new Fleet("a@x a@y a@z", featureLevel), shards: 1).AddWorkers("a@y").State;
        var request = new PlacementRequest(
            new PlacementContext(state), state.Workers[4], state.Shards.Values.Single(), MoveKind.Rebalance, sourceId);

        new SpreadDecider().Evaluate(request).Should().Be(expected);
        new SpreadDecider().Explain(request).ToString()
            .StartsWith("worker 4 is on host 'y', which already has 1 replica", StringComparison.Ordinal)
            .Should().Be(expected == Verdict.No);
    }

    [Theory]
    [InlineData("repair")]
    [InlineData("drain")]
    [Trait("Category", "Long")]
    public void Replacement_GoesToAHostWithoutAnotherReplica(string kind)
    {
        var fleet = Create(new Fleet("a@x a@x a@y a@y a@z a@z"), shards: 6);
        fleet.Cluster.Apply(new PauseScheduling(SchedulingKind.Rebalance, ""));

        if (kind == "repair")
        {
            fleet.StopWorkers(1);
        }
        else
        {
            fleet.Cluster.Apply(new DrainWorker(1)).IsAccepted.Should().BeTrue();
        }

        fleet.RunMinutes(20);

        fleet.State.Workers[2].Shards.Should().HaveCount(6);
        fleet.Shards.Select(shard => CountByHost(fleet, shard)).Should().AllBe("1 1 1");
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Drain_OfAWholeHost_SharesAnotherAndWarns()
    {
        var fleet = Create(new Fleet("a@x a@y a@y a@z a@z"), shards: 4);

        fleet.ApplyAndGetWarnings(new DrainWorker(1))
            .Should().ContainMatch("*more replicas in one zone, rack or host*");
        fleet.RunMinutes(20);

        fleet.State.Workers[1].Shards.Should().BeEmpty();
        fleet.Shards.Select(shard => CountByHost(fleet, shard)).Should().AllBe("2 1");
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Balancing_AfterOneHostHasGrown_UsesItsNewWorkersAndKeepsTheSpread()
    {
        var fleet = Create(new Fleet("a@x a@y a@z"), shards: 6).AddWorkers("a@x a@x");

        fleet.RunMinutes(30);

        fleet.State.Workers.Values.Select(worker => worker.Shards.Count).Should().Equal(2, 6, 6, 2, 2);
        fleet.Workers.AddedReplicaCount.Should().Be(4);
        MovePlanner.Plan(fleet.State).Should().BeEmpty();
        fleet.State.GetFinding("collection-spread").Should().BeNull();
    }

    [Fact]
    [Trait("Category", "Long")]
    public void ExistingShards_AfterTheUpgrade_MoveApartAndComeToRest()
    {
        var fleet = Create(new Fleet(ThreeOnEachOfThreeHosts, LevelBefore), shards: 9);
        fleet.Cluster.Apply(new RaiseFeatureLevel(Level12.HostSpread));
        fleet.State.GetFinding("host-spread").Should().NotBeNull();
        MovePlanner.Plan(fleet.State).Select(move => move.Reason.ToString())
            .Should().ContainMatch("shard * has 3 replicas on host *");

        fleet.RunMinutes(30);

        fleet.Shards.Select(shard => CountByHost(fleet, shard)).Should().AllBe("1 1 1");
        fleet.State.GetFinding("host-spread").Should().BeNull();
        fleet.State.MovingShards.Should().BeEmpty();
        MovePlanner.Plan(fleet.State).Should().BeEmpty();
    }

    [Fact]
    [Trait("Category", "Long")]
    public void LowerFactor_RemovesTheReplicasThatShareAHost()
    {
        var fleet = Create(new Fleet("a@x a@x a@y a@y a@z"), shards: 4, factor: 5);
        fleet.Cluster.Apply(new PauseScheduling(SchedulingKind.Rebalance, ""));

        fleet.Cluster.Apply(new SetCollectionPlacement("docs", 3, CollectionPlacement.Default, Forced: false));
        fleet.RunMinutes(20);

        fleet.Shards.Select(shard => CountByHost(fleet, shard)).Should().AllBe("1 1 1");
    }

    [Theory]
    [InlineData(2)]
    [InlineData(125)]
    [Trait("Category", "Long")]
    public void ThousandWorkers_GetAnEvenShareOfSpreadShards(int hostCount)
    {
        var workers = Enumerable.Range(0, 1_000).Select(index => $"a@host-{index * hostCount / 1_000}");
        var fleet = new Fleet(string.Join(' ', workers));

        fleet.Cluster.Apply(CreateCommand(shards: 2_000, factor: 3)).IsAccepted.Should().BeTrue();

        fleet.Shards.Select(shard => CountByHost(fleet, shard)).Should().AllBe(hostCount == 2 ? "2 1" : "1 1 1");
        fleet.State.Workers.Values.Should().OnlyContain(worker => worker.Shards.Count >= 5 && worker.Shards.Count <= 7);
    }

    private static CreateCollection CreateCommand(int shards, int factor) => new("docs", 4, Distance.Cosine)
    {
        Options = new(shards, factor, CollectionPlacement.Default, DeleteProtected: false, Forced: false),
    };

    private static Fleet Create(Fleet fleet, int shards, int factor = 3)
    {
        fleet.Cluster.Apply(CreateCommand(shards, factor)).IsAccepted.Should().BeTrue();
        fleet.Workers.Bootstrap();
        return fleet;
    }

    private static string CountByHost(Fleet fleet, Shard shard)
    {
        var counts = shard.Replicas.CountBy(id => HostName.Of(fleet.State.Workers[id])).Select(host => host.Value);
        return string.Join(' ', counts.OrderDescending());
    }
}
