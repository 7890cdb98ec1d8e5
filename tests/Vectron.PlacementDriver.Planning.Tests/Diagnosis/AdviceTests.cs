using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Tests.Diagnosis;

/// <summary>A sound cluster has no findings, and doing what a finding advises makes it go away.</summary>
public sealed partial class AdviceTests
{
    // Long enough for elections, and for the moves that the advice allows.
    private const int MinutesToSettle = 20;

    private static readonly FleetKind[] AllKinds = Enum.GetValues<FleetKind>();

    // Some findings need moves, and others need more than basic workers report, such as a zone.
    private static readonly FleetKind[] Moving = [FleetKind.Trusted, FleetKind.FullSnapshots];
    private static readonly FleetKind[] Extended = [.. Moving, FleetKind.Today];

    private FleetKind kind;

    private Advice[] All =>
        [.. LostStateAdvice, .. WorkerAdvice, .. PlacementAdvice, .. CopyAdvice, .. ProgressAdvice, .. LimitAdvice];

    public static TheoryData<string, string, FleetKind> GetNames(bool needsLargeState)
    {
        var names = new TheoryData<string, string, FleetKind>();
        foreach (var advice in new AdviceTests().All.Where(each => needsLargeState == (each.Check == "list-too-long")))
        {
            Array.ForEach(advice.Kinds ?? AllKinds, each => names.Add(advice.Check, advice.Words, each));
        }

        return names;
    }

    [Fact]
    public void EveryCheck_HasItsAdviceTested() => HealthReport.CheckNames.Except(All.Select(advice => advice.Check)).Should().BeEmpty();

    [Theory]
    [Trait("Category", "Long")]
    [MemberData(nameof(GetNames), true)]
    public void FollowingTheAdvice_InALargeState_ClearsTheFinding(string check, string words, FleetKind workerKind) =>
        FollowingTheAdvice_ClearsTheFinding(check, words, workerKind);

    [Theory]
    [Trait("Category", "Long")]
    [MemberData(nameof(GetNames), false)]
    public void FollowingTheAdvice_ClearsTheFinding(string check, string words, FleetKind workerKind)
    {
        kind = workerKind;
        var advice = All.Single(each => each.Check == check && each.Words == words);
        var fleet = advice.Cause();
        HealthReport.Of(fleet.State).Findings.Where(finding => finding.CheckName == check).Select(finding => finding.Advice).Should().ContainMatch($"*{words}*");
        HealthReport.Of(fleet.State).Findings.Should().AllSatisfy(ShouldCarryItsCommands);

        if (fleet.State.GetFindingsText(check).Split(words)[0].Contains("first use workers", StringComparison.Ordinal))
        {
            kind.Should().BeOneOf(FleetKind.Today, FleetKind.Basic);
            Scrub(fleet.ChangeKind(FleetKind.FullSnapshots));
        }

        advice.Follow(fleet);
        for (var minute = 0; minute < MinutesToSettle && fleet.State.GetFindingsText(check).Length > 0; minute++)
        {
            fleet.RunMinutes(1);
        }

        fleet.State.GetFindingsText(check).Should().BeEmpty();
        fleet.RunMinutes(1);
        fleet.State.GetFindingsText(check).Should().BeEmpty("the finding must not come back");
    }

    [Fact]
    public void SoundCluster_HasNoFindings() => HealthReport.Of(Distrust(AnnounceFullSnapshots(new Fleet("a a a a")).CreateCollection()).State).Findings.Should().BeEmpty();

    [Fact]
    public void OneWorker_HasNoErrorOnceTheAdviceIsFollowed()
    {
        var fleet = new Fleet("a").CreateCollection();
        fleet.State.GetFindingsText("replication-factor").Should().EndWith(
            "run 'vectron-pd settings set replication_factor=1' for new collections, and 'vectron-pd placement set COLLECTION --replication-factor 1' for 'docs'");

        LowerFactorToOne(fleet);

        HealthReport.Of(fleet.State).IsDegraded.Should().BeFalse();
    }

    [Fact]
    public void Outage_IsNotAnsweredWithALowerFactor() =>
        Stop(new Fleet("a a a").CreateCollection(), 3).State.GetFindingsText("replication-factor").Should().EndWith("bring the missing workers back, or start more");

    [Theory]
    [InlineData(Level5.ImportedWorkers, false)]
    [InlineData(Level5.ImportedWorkers - 1, true)]
    public void ImportedWorker_ChangesItsLocationOnlyAfterItHasReportedOne(int featureLevel, bool reportsFirstLocation)
    {
        var cluster = new TestCluster(featureLevel);
        cluster.Apply(ImportSamples.ValidImport).IsAccepted.Should().BeTrue();

        cluster.Apply(TestCluster.Registration(7, "a") with { Resources = new WorkerResources(4, 16L << 30, Fleet.DiskBytes) }).Id.Should().Be(7);
        (cluster.Current.GetFinding("worker-changed") is not null).Should().Be(reportsFirstLocation);

        cluster.Register(7, "b");
        cluster.Current.GetFinding("worker-changed").Should().NotBeNull();
    }

    private Fleet Start(string locations) => new(locations, kind: kind);

    // For a state that only moves lead to, as in a cluster that ran with trust_replicas or under another driver.
    private Fleet AfterMoves(string locations, Func<Fleet, Fleet> move) => kind == FleetKind.Today
        ? move(new Fleet(locations).CreateCollection()).ChangeKind(kind)
        : move(Running(locations));

    private Fleet Running(string locations = "a a a a") => Start(locations).CreateCollection();

    private static Fleet Apply(Fleet fleet, params Command[] commands)
    {
        Array.ForEach(commands, command => fleet.Cluster.Apply(command).Should().Match<CommandOutcome>(outcome => outcome.IsAccepted));
        return fleet;
    }

    private static Fleet Run(Fleet fleet, int minutes)
    {
        fleet.RunMinutes(minutes);
        return fleet;
    }

    // The workers become silent, but are not down yet.
    private static Fleet Stop(Fleet fleet, params ulong[] workerIds)
    {
        fleet.StopWorkers(workerIds);
        fleet.Workers.RunFor(fleet.State.Settings.UnhealthyAfterMs + 10_000);
        return fleet;
    }

    private static Fleet Register(Fleet fleet, ulong workerId, string zone, params string[] capabilities)
    {
        string[] all = [.. capabilities.Union(fleet.Workers.Capabilities)];
        var command = TestCluster.Registration((int)workerId, zone, all);
        return Apply(fleet, command with { Resources = new WorkerResources(4, 16L << 30, Fleet.DiskBytes) });
    }

    private static Fleet AnnounceFullSnapshots(Fleet fleet)
    {
        foreach (var worker in fleet.State.Workers.Values)
        {
            Run(Register(fleet, worker.Id, worker.Location.Zone, WorkerCapability.FullSnapshots), 1);
        }

        return fleet;
    }

    private static Fleet Set(Fleet fleet, string setting, long value) => Apply(fleet, new UpdateSettings([new SettingValue(setting, value)]));

    private static Fleet Distrust(Fleet fleet) => Set(fleet, "trust_replicas", 0);

    private static Fleet Place(Fleet fleet, int factor, params string[] zones) =>
        Apply(fleet, new SetCollectionPlacement("docs", factor, new CollectionPlacement([], [.. zones], []), Forced: true));

    // The operator must complete a command that has a placeholder, or that lacks its operand.
    private static void ShouldCarryItsCommands(Finding finding)
    {
        finding.Commands.Should().BeEquivalentTo(
            CommandWithoutPlaceholder().Matches(finding.Advice).Select(match => match.Groups[1].Value)
                .Except(["vectron-pd placement set", "vectron-pd scrub", "vectron-pd worker maintenance"]),
            "the advice is: {0}",
            finding.Advice);

        var text = $"{finding.Outlook} {finding.Advice} {finding.GroupStep} {finding.NextStep}";
        finding.Commands.Union(finding.OtherCommands).Should().BeEquivalentTo(
            AnyCommand().Matches(text).Select(match => match.Groups[1].Value).Distinct(), "the text is: {0}", text);
    }

    [GeneratedRegex("'(vectron-pd [^']+)'")]
    private static partial Regex AnyCommand();

    [GeneratedRegex("'(vectron-pd [^'A-Z]+)'")]
    private static partial Regex CommandWithoutPlaceholder();

    private static void LowerFactorToOne(Fleet fleet) => Place(Set(fleet, "replication_factor", 1), 1);

    /// <summary>One piece of advice.</summary>
    /// <param name="Check">The check that gives it.</param>
    /// <param name="Words">The part of the advice that <paramref name="Follow"/> carries out.</param>
    /// <param name="Cause">Builds a cluster with the finding.</param>
    /// <param name="Follow">Does what the words say.</param>
    /// <param name="Kinds">The kinds of workers that can get this advice; null for all.</param>
    private sealed record Advice(
        string Check, string Words, Func<Fleet> Cause, Action<Fleet> Follow, FleetKind[]? Kinds = null);
}
