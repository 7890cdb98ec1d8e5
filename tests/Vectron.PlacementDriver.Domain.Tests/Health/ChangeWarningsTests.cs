using Vectron.PlacementDriver.Domain.Collections;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Domain.Tests.Health;

/// <summary>
/// Tests the warnings for draining or undraining a worker, changing placement rules and creating a collection.
/// </summary>
public sealed class ChangeWarningsTests
{
    [Fact]
    public void Drain_WithoutRisk_HasNoWarning() => new Fleet("a b c a b c").Create().Change(new DrainWorker(1)).Should().BeEmpty();

    [Fact]
    public void Drain_WhileDrainsArePaused_ReportsThePause()
    {
        var fleet = new Fleet("a b c a b c").Create();
        fleet.Cluster.Do(new PauseScheduling(SchedulingKind.Drain, ""));

        fleet.Change(new DrainWorker(1)).Should().Equal("No move starts while an operator has paused drain.");
    }

    [Fact]
    public void Drain_OfTheLastWorkerOfAZone_WarnsOfPoorZoneSpread()
    {
        var fleet = new Fleet("a b c a b").Create();

        fleet.Change(new DrainWorker(3)).Should().Equal(
            "8 shards (1, 2, 3, 4, 5 and 3 more) will have so many replicas in one zone that losing that zone would stop writes.");

        fleet.Run(20);
        fleet.Shards.Should().OnlyContain(shard => fleet.CountZones(shard) == 2, "the shards end up in two zones, as the warning predicted");
    }

    [Fact]
    public void DrainAndUndrain_ThatUseTheLastSpareWorker_WarnButKeepTheClusterHealthy()
    {
        var fleet = new Fleet("a a a a").Create();

        fleet.Change(new DrainWorker(1)).Should().ContainSingle().Which.Should().Match("8 shards * will have no spare worker*");
        fleet.Run(20);
        fleet.Change(new UndrainWorker(1)).Should().SatisfyRespectively(
            first => first.Should().Match("Worker 1 cannot get 6 shards * back: former members cannot rejoin a shard.*"),
            second => second.Should().Match("6 shards * have no spare worker*"));

        fleet.State.FindingOf("no-spare")!.Count.Should().Be(6);
        HealthReport.Of(fleet.State).IsDegraded.Should().BeFalse();
    }

    [Theory]
    [InlineData("", "east1", "", 3, "No worker is in zone 'east1' (known zones: 'east-1', 'east-2', 'east-3').|No worker satisfies the rules, but each shard needs 3 replicas.")]
    [InlineData("", "", "East-3", 3, "No worker is in zone 'East-3' (known zones: 'east-1', 'east-2', 'east-3').")]
    [InlineData("gpus", "", "", 3, "No worker has the capability 'gpus' (workers report no capabilities).|No worker satisfies the rules*")]
    [InlineData("", "east-1", "", 3, "Only 2 workers satisfy the rules, but each shard needs 3 replicas.")]
    [InlineData("", "", "east-3", 3, "8 shards * will have so many replicas in one zone that losing that zone would stop writes.")]
    [InlineData("", "", "", 7, "Only 6 workers satisfy the rules, but each shard needs 7 replicas.")]
    [InlineData("", "", "", 1, "8 shards * will have only 1 replica.")]
    public void Rule_ThatReducesFaultTolerance_Warns(string require, string use, string avoid, int factor, string expected)
    {
        var fleet = new Fleet("east-1 east-2 east-3 east-1 east-2 east-3").Create();

        var warnings = fleet.Change(new SetCollectionPlacement("docs", factor, new CollectionPlacement(Words(require), Words(use), Words(avoid)), Forced: false));

        expected.Split('|').Should().AllSatisfy(pattern => warnings.Should().ContainMatch(pattern));

        static System.Collections.Immutable.ImmutableArray<string> Words(string word) => word.Length == 0 ? [] : [word];
    }

    [Fact]
    public void Rule_ThatNoWorkerSatisfies_IsReportedAsTheReasonForTheBlockedRepair()
    {
        var fleet = new Fleet("a b c a b c").Create();
        fleet.Change(new SetCollectionPlacement("docs", 3, new CollectionPlacement([], ["A"], []), Forced: false));

        fleet.Stop(1);
        fleet.Run(5);

        fleet.State.FindingOf("rule-too-narrow")!.Severity.Should().Be(Severity.Error);
        fleet.State.FindingOf("rule-unknown-name")!.Problem.Should().Contain("no worker is in zone 'A'");
        fleet.State.FindingOf("shards-under-replicated")!.Outlook.Should().EndWith("3 are excluded by the collection's rules.");
    }

    [Fact]
    public void Refusal_OfAMisspeltZone_NamesTheKnownZones() =>
        ChangeWarnings.DescribeWorkerShortage(new Fleet("a b c").State, new CollectionPlacement([], ["A"], []), factor: 3).Should().Be(
            "no worker satisfies the rules, but each shard needs 3 replicas; no worker is in zone 'A' (known zones: 'a', 'b', 'c')");

    [Fact]
    public void Drain_OfAWorkerWithOnlyDeletedShards_HasNoWarning()
    {
        var fleet = new Fleet("a b c").Create();
        fleet.Cluster.Delete("docs");

        fleet.Change(new DrainWorker(1)).Should().BeEmpty();
    }

    [Fact]
    public void MoreReplicas_ThatStillSurviveAZoneFailure_HaveNoWarning() => new Fleet("a b c a b c").Create()
        .Change(new SetCollectionPlacement("docs", 5, CollectionPlacement.Anywhere, Forced: false)).Should().BeEmpty();

    [Theory]
    [InlineData("a b c a", null)]
    [InlineData("a a a", "8 shards * will have no spare worker*")]
    [InlineData("a a", "8 shards * will have only 2 replicas.")]
    [InlineData("a a b b", "8 shards * will have so many replicas in one zone*")]
    public void Creation_WithTooFewWorkersOrZones_Warns(string locations, string? expected)
    {
        var warnings = new Fleet(locations).Change(new CreateCollection("docs", 4, Distance.Cosine));

        _ = expected is null ? warnings.Should().BeEmpty() : (object)warnings.Should().ContainMatch(expected);
    }
}
