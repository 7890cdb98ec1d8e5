using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Warnings;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Scheduling;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Planning.Tests.Warnings;

/// <summary>
/// Tests the warnings for draining or undraining a worker, changing placement rules and creating a collection.
/// The string passed to <see cref="Fleet"/> lists each worker's zone: "a b a" means three workers in two zones.
/// </summary>
public sealed class ChangeWarningsTests
{
    [Fact]
    public void Drain_WithoutRisk_HasNoWarning() => new Fleet("a b c a b c").CreateCollection().ApplyAndGetWarnings(new DrainWorker(1)).Should().BeEmpty();

    [Fact]
    public void Drain_WhileDrainsArePaused_ReportsThePause()
    {
        var fleet = new Fleet("a b c a b c").CreateCollection();
        fleet.Cluster.Apply(new PauseScheduling(SchedulingKind.Drain, ""));

        // The warning means that all drain moves are on hold until the operator resumes them.
        fleet.ApplyAndGetWarnings(new DrainWorker(1)).Should().Equal("No move starts because an operator has paused drain.");
    }

    [Theory]
    [InlineData(SchedulingKind.Repair, true)]
    [InlineData(SchedulingKind.Rebalance, false)]
    public void LowerFactor_WarnsOnlyAboutThePauseThatHoldsItBack(SchedulingKind paused, bool warns)
    {
        var fleet = new Fleet("a a a").CreateCollection();
        fleet.Cluster.Apply(new PauseScheduling(paused, "")).IsAccepted.Should().BeTrue();

        fleet.ApplyAndGetWarnings(new SetCollectionPlacement("docs", 1, CollectionPlacement.Default, Forced: false))
            .Any(warning => warning.Contains("has paused", StringComparison.Ordinal)).Should().Be(warns);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Drain_OfTheLastWorkerOfAZone_WarnsOfPoorZoneSpread()
    {
        var fleet = new Fleet("a b c a b").CreateCollection();

        fleet.ApplyAndGetWarnings(new DrainWorker(3)).Should().Equal(
            "8 shards (1, 2, 3, 4, 5 and 3 more) will have so many replicas in one zone that losing that zone would stop writes.");

        fleet.RunMinutes(20);
        fleet.Shards.Should().OnlyContain(shard => fleet.CountZones(shard) == 2, "the shards end up in two zones, as the warning predicted");
    }

    [Fact]
    public void DrainAndUndrain_ThatUseTheLastSpareWorker_WarnButKeepTheClusterHealthy()
    {
        var fleet = new Fleet("a a a a").CreateCollection();

        fleet.ApplyAndGetWarnings(new DrainWorker(1)).Should().ContainSingle().Which.Should().Match("8 shards * will have no spare worker*");
        fleet.RunMinutes(20);
        fleet.ApplyAndGetWarnings(new UndrainWorker(1)).Should().SatisfyRespectively(
            first => first.Should().Match("Worker 1 cannot get 6 shards * back: former members can*'rejoin'*"),
            second => second.Should().Match("6 shards * have no spare worker*"));

        fleet.State.GetFinding("no-spare")!.Count.Should().Be(6);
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
    public void PlacementRule_ThatReducesFaultTolerance_Warns(string requiredCapability, string allowedZone, string avoidedZone, int replicationFactor, string expectedPatterns)
    {
        var fleet = new Fleet("east-1 east-2 east-3 east-1 east-2 east-3").CreateCollection();

        var warnings = fleet.ApplyAndGetWarnings(new SetCollectionPlacement("docs", replicationFactor, new CollectionPlacement(ToArrayOrEmpty(requiredCapability), ToArrayOrEmpty(allowedZone), ToArrayOrEmpty(avoidedZone)), Forced: false));

        expectedPatterns.Split('|').Should().AllSatisfy(pattern => warnings.Should().ContainMatch(pattern));

        static System.Collections.Immutable.ImmutableArray<string> ToArrayOrEmpty(string value) => value.Length == 0 ? [] : [value];
    }

    [Fact]
    public void PlacementRule_ThatNoWorkerSatisfies_IsReportedAsTheReasonForTheBlockedRepair()
    {
        var fleet = new Fleet("a b c a b c").CreateCollection();
        fleet.ApplyAndGetWarnings(new SetCollectionPlacement("docs", 3, new CollectionPlacement([], ["A"], []), Forced: false));

        fleet.StopWorkers(1);
        fleet.RunMinutes(5);

        fleet.State.GetFinding("rule-too-narrow")!.Severity.Should().Be(Severity.Error);
        fleet.State.GetFinding("rule-unknown-name")!.Problem.Should().Contain("no worker is in zone 'A'");
        fleet.State.GetFinding("shards-under-replicated")!.Outlook.Should().EndWith("3 are excluded by the collection's rules.");
    }

    [Fact]
    public void DescribeWorkerShortage_MisspelledZone_ListsTheKnownZones() =>
        ChangeWarnings.DescribeWorkerShortage(new Fleet("a b c").State, new CollectionPlacement([], ["A"], []), replicationFactor: 3).Should().Be(
            "no worker satisfies the rules, but each shard needs 3 replicas; no worker is in zone 'A' (known zones: 'a', 'b', 'c')");

    [Fact]
    public void Drain_OfAWorkerWithOnlyDeletedShards_HasNoWarning()
    {
        var fleet = new Fleet("a b c").CreateCollection();
        fleet.Cluster.DeleteCollection("docs");

        fleet.ApplyAndGetWarnings(new DrainWorker(1)).Should().BeEmpty();
    }

    [Fact]
    public void HigherReplicationFactor_ThatStillSurvivesAZoneFailure_HasNoWarning() => new Fleet("a b c a b c").CreateCollection()
        .ApplyAndGetWarnings(new SetCollectionPlacement("docs", 5, CollectionPlacement.Default, Forced: false))
            .Should().BeEmpty();

    [Theory]
    [InlineData(FleetKind.Today, FleetKind.Today)]
    [InlineData(FleetKind.Today, FleetKind.FullSnapshots)]
    [InlineData(FleetKind.FullSnapshots, FleetKind.Today)]
    public void HigherFactor_WithoutFullSnapshotsOnBothSides_WarnsOfEmptyReplicas(FleetKind senders, FleetKind targets)
    {
        var fleet = new Fleet("a a a", kind: senders).CreateCollection();
        fleet.Workers.Capabilities = targets == FleetKind.FullSnapshots ? [WorkerCapability.FullSnapshots] : [];
        fleet.AddWorkers("a a a");

        SetFactor(fleet, 5).Should().ContainSingle().Which.Should().Match("8 shards * might be empty*no redundancy*");
    }

    [Fact]
    public void HigherFactor_BeforeTheFirstWriteIsReported_WarnsOfEmptyReplicas()
    {
        var fleet = new Fleet("a a a a a a", kind: FleetKind.Today);
        fleet.Workers.HasWriteTraffic = false;
        fleet.CreateCollection();

        SetFactor(fleet, 5).Should().ContainMatch("*If the collection holds vectors*might be empty*");
    }

    [Theory]
    [InlineData(FleetKind.FullSnapshots, 5)]
    [InlineData(FleetKind.Basic, 5)]
    [InlineData(FleetKind.Today, 3)]
    [InlineData(FleetKind.Today, 1)]
    public void Factor_ThatAddsNoEmptyReplica_DoesNotWarnOfOne(FleetKind kind, int factor)
    {
        var fleet = new Fleet("a a a a a a", kind: kind).CreateCollection();

        SetFactor(fleet, factor).Should().NotContainMatch("*will get new replicas*");
    }

    [Fact]
    public void CreateCollection_WithEnoughWorkersAndZones_HasNoWarning() =>
        new Fleet("a b c a").ApplyAndGetWarnings(new CreateCollection("docs", 4, Distance.Cosine)).Should().BeEmpty();

    [Theory]
    [InlineData("a a a", "8 new shards will have no spare worker*")]
    [InlineData("a a", "8 new shards will have only 2 replicas.")]
    [InlineData("a a b b", "8 new shards will have so many replicas in one zone*")]
    public void CreateCollection_WithTooFewWorkersOrZones_Warns(string locations, string expected)
    {
        var warnings = new Fleet(locations).ApplyAndGetWarnings(new CreateCollection("docs", 4, Distance.Cosine));

        warnings.Should().ContainMatch(expected);
    }

    private static string[] SetFactor(Fleet fleet, int factor) => fleet.ApplyAndGetWarnings(
        new SetCollectionPlacement("docs", factor, CollectionPlacement.Default, Forced: false));
}
