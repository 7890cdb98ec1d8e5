using System.Globalization;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;
using Vectron.PlacementDriver.Simulator.Workers;
using Vectron.PlacementDriver.Testing.Generators;
using Xunit.Abstractions;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>
/// Plays random faults and checks these invariants: no counter or epoch decreases, no id is reused, no worker deletes
/// needed data, and no group is bootstrapped twice. In the end the cluster must recover, or the driver must say why it
/// cannot (<see cref="ScenarioVerdict"/>). A failing seed is printed with its scenario, which can be saved to a file and
/// replayed.
/// </summary>
public sealed class RandomScenarioTests(ITestOutputHelper output)
{
    private const int QuickTestSeedCount = 1;

    /// <summary>
    /// The environment variable that sets the seed range of the long tests, as <c>first-last</c>. Without it, they
    /// begin at <see cref="Seeds.First"/>.
    /// </summary>
    private const string SeedsVariable = "VECTRON_PD_SCENARIO_SEEDS";

    private const int MaxHistoryEntries = 200;

    public static TheoryData<WorkerKind> WorkerKinds => [.. Enum.GetValues<WorkerKind>()];

    [Theory]
    [MemberData(nameof(WorkerKinds))]
    public void Play_RandomFaults_InvariantsHoldAndClusterRecovers(WorkerKind kind) =>
        Play(1, QuickTestSeedCount, seed => RandomScenario.Of(seed, kind));

    [Theory]
    [MemberData(nameof(WorkerKinds))]
    [Trait("Category", "Long")]
    public void Play_ManyRandomFaults_InvariantsHoldAndClusterRecovers(WorkerKind kind) =>
        PlayMany($"faults, {kind}", fixedSeedCount: 10, seed => RandomScenario.Of(seed, kind));

    [Theory]
    [InlineData(WorkerKind.FullSnapshots)]
    [InlineData(WorkerKind.ForgetsIndex)]
    [Trait("Category", "Long")]
    public void Play_ManyIncidents_AnOperatorWhoFollowsTheAdviceEndsEveryWait(WorkerKind kind) =>
        PlayMany($"incidents, {kind}", fixedSeedCount: 10, seed => RandomIncident.Of(seed, kind), PlayWithOperator);

    [Theory]
    [InlineData(WorkerKind.FullSnapshots, 10)]
    [InlineData(WorkerKind.ForgetsIndex, 4)]
    [Trait("Category", "Long")]
    public void Play_ManyReturnsUnderFaults_InvariantsHoldAndClusterRecovers(WorkerKind kind, int seedCount) =>
        PlayMany($"returns, {kind}", seedCount, seed => RandomReturns.UnderFaults(seed, kind), PlayReturns);

    [Fact]
    [Trait("Category", "Long")]
    public void Play_ManyReturnsAcrossARestore_AnOperatorWhoFollowsTheAdviceEndsEveryWait() =>
        PlayMany("returns across a restore", fixedSeedCount: 10, RandomReturns.AcrossRestore, PlayReturnsAndRestore);

    [Fact]
    [Trait("Category", "Long")]
    public void Play_ManyLearnersUnderFaults_InvariantsHoldAndClusterRecovers() => PlayMany(
        "learners",
        fixedSeedCount: 4,
        seed => RandomReturns.UnderFaults(seed, WorkerKind.FullSnapshots).WithOptionalChanges(),
        scenario => RequirePromotion(PlayWithScrubsIfRequested(scenario)));

    [Fact]
    [Trait("Category", "Long")]
    public void Play_ManyLearnersAcrossARestore_KeepTheirRoles() => PlayMany(
        "learners across a restore",
        fixedSeedCount: 4,
        seed => RandomReturns.AcrossRestore(seed).WithOptionalChanges(),
        scenario => RequirePromotion(PlayReturnsAndRestore(scenario)));

    [Fact]
    [Trait("Category", "Long")]
    public void Play_ManyLearnersAcrossAForcedRestore_KeepTheirRoles() => PlayMany(
        "learners across a forced restore",
        fixedSeedCount: 6,
        seed => RandomReturns.AcrossForcedRestore(seed).WithOptionalChanges(),
        scenario => RequirePromotion(PlayWithOperator(scenario)));

    [Fact]
    [Trait("Category", "Long")]
    public void Play_ManyForcedRestores_NoMemberErasesItsCopy() =>
        PlayMany("forced restores", fixedSeedCount: 10, RandomReturns.AcrossForcedRestore, PlayWithOperator);

    [Fact]
    [Trait("Category", "Long")]
    public void Play_ForcedRestoreAtLevel12_MakesAMemberEraseItsCopy() =>
        ScenarioVerdict.Play(RandomReturns.AcrossForcedRestore(seed: 3), hasOperator: true, featureLevel: 12)
            .Failures.Should().Equal("a worker deleted data that was still needed");

    [Fact]
    [Trait("Category", "Long")]
    public void Play_ManyDamagedCopies_ScrubsAndTheirAdviceDoNoHarm() =>
        PlayMany("damage", fixedSeedCount: 30, RandomDamage.Of, PlayWithRepairs);

    [Fact]
    [Trait("Category", "Long")]
    public void Play_ManyCopiesDamagedAfterAMove_ScrubsMarkThemAndDoNoHarm() =>
        PlayMany("damage after a move", fixedSeedCount: 20, RandomDamage.AfterMove, PlayWithRepairs);

    [Fact]
    [Trait("Category", "Long")]
    public void Play_ManyRepairsWithASecondFailure_EveryShardEndsWhole() => PlayMany(
        "repairs",
        fixedSeedCount: 40,
        RandomRepairs.OfOneWorker,
        scenario => PlayWithSecondFailure(scenario, restores: false),
        mustReach:
        [
            .. RepairStage.All.Select(SecondFailure.Describe),
            RepairInvariants.UnaskedRemoval, RepairInvariants.RequestedRemoval, RepairInvariants.LimitReached,
        ]);

    [Fact]
    [Trait("Category", "Long")]
    public void Play_ManyRepairsAcrossARestore_EveryShardEndsWhole() => PlayMany(
        "repairs across a restore",
        fixedSeedCount: 30,
        RandomRepairs.OfOneWorker,
        scenario => PlayWithSecondFailure(scenario, restores: true),
        mustReach: [.. RepairStage.All.Select(SecondFailure.Describe), RepairInvariants.Restore]);

    [Fact]
    [Trait("Category", "Long")]
    public void Play_RestoreThatLeavesANewReplicaBesideAStaleCopy_ARequestLetsTheTrimRemoveIt()
    {
        var verdict = PlayWithSecondFailure(RandomRepairs.OfOneWorker(seed: 11), restores: true);

        verdict.Failures.Should().BeEmpty("{0}", DescribeFailure(verdict));
        verdict.State.History.Entries.Select(entry => entry.Text.ToString())
            .Should().ContainMatch("*is on workers ?, ?, ?, ?, as its leader reported*");
        verdict.Exemptions.Should().NotContain(Exemption.MarkedCopy);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Play_ManyWrongMarks_NoCompleteCopyGoesUnasked() => PlayMany(
        "wrong marks",
        fixedSeedCount: 12,
        RandomRepairs.WithWrongMarks,
        scenario => ScenarioVerdict.PlayWithRepairs(scenario, OperatorHabit.ScrubsAlwaysAndWaits),
        mustReach: [RepairInvariants.OnlyCompleteCopyMarked, RepairInvariants.UnaskedRemoval]);

    // The vote of version 1.11.0 marked none of these. A complete copy has missed updates in seed 17, and inserts in
    // seed 20, beside a replaced disk. In seed 10, two right copies stand against a wrong one and a move's target.
    [Theory]
    [InlineData(17, 3)]
    [InlineData(20, 1)]
    [InlineData(10, 2)]
    [Trait("Category", "Long")]
    public void Play_WrongCopyBesideANewcomer_IsMarked(int seed, int workerId)
    {
        var verdict = PlayWithRepairs(RandomDamage.AfterMove(seed));

        verdict.Failures.Should().BeEmpty("{0}", DescribeFailure(verdict));
        verdict.Report.Moves.Should().BePositive();
        verdict.State.History.Entries.Select(entry => entry.Text.ToString())
            .Should().ContainMatch($"a scrub found that worker {workerId} *: routes avoid these copies");
    }

    // In seed 110, the right copy is complete. In seed 216, it has a gap.
    [Theory]
    [InlineData(110)]
    [InlineData(216)]
    [Trait("Category", "Long")]
    public void Play_DamagedCopyFillsAMovesTarget_TheTwoOutvoteNoRightValue(int seed)
    {
        var verdict = PlayWithRepairs(RandomDamage.Of(seed));

        verdict.Failures.Should().BeEmpty("{0}", DescribeFailure(verdict));
        verdict.Report.Moves.Should().BePositive();
    }

    // In seed 21, the shard was emptied. In seed 348, later updates have replaced those that the copy missed.
    [Theory]
    [InlineData(21)]
    [InlineData(348)]
    [Trait("Category", "Long")]
    public void Play_MarkedCopyThatNeedsNoRepair_IsConfirmedAsAdvised(int seed) =>
        PlayWithRepairs(RandomDamage.Of(seed)).Failures.Should().BeEmpty();

    [Fact]
    [Trait("Category", "Long")]
    public void Play_MarkedTargetThatIsBeingRemoved_TakesNoCompleteCopyOutOfTheRoute()
    {
        var verdict = PlayWithRepairs(RandomDamage.Of(seed: 386));

        verdict.Failures.Should().BeEmpty("{0}", DescribeFailure(verdict));
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Play_DrainAfterTheVoteHasFailedInAnEmptiedShard_IsNoMistakeOfTheDriver()
    {
        var verdict = PlayWithRepairs(RandomDamage.Of(seed: 1600));

        verdict.Failures.Should().BeEmpty("{0}", DescribeFailure(verdict));
        verdict.Exemptions.Should().Contain(Exemption.EmptiedShard);
    }

    // In seed 26, a worker could be taken for silent. In seed 42, a copy that lacks nothing could get a gap.
    [Theory]
    [InlineData(26)]
    [InlineData(42)]
    [Trait("Category", "Long")]
    public void Play_IncidentThatInvitesAFalseAlarm_RaisesNone(int seed) =>
        PlayWithOperator(RandomIncident.Of(seed, WorkerKind.FullSnapshots)).Failures.Should().BeEmpty();

    [Fact]
    [Trait("Category", "Long")]
    public void Play_OlderStateThatForgetsAMovesTarget_EndsOnceThatWorkerIsRestarted()
    {
        // This seed puts the state back at the right step of the drain only with the ids and the pace of level 11.
        var incident = RandomIncident.Of(seed: 120022, WorkerKind.FullSnapshots);

        var verdict = ScenarioVerdict.Play(incident, hasOperator: true, featureLevel: 11);

        verdict.Failures.Should().BeEmpty("{0}", DescribeFailure(verdict));
        verdict.Report.EventLog.Should().ContainMatch("*the operator starts worker 4");
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Play_BackupThatMissesTheRemovalOfAMovesTarget_RollsTheMoveBack()
    {
        // This seed hits the right moment only with the shard ids and the pace of moves of level 11.
        var incident = RandomIncident.Of(seed: 120405, WorkerKind.FullSnapshots);

        var verdict = ScenarioVerdict.Play(incident, hasOperator: true, featureLevel: 11);

        verdict.Failures.Should().BeEmpty("{0}", DescribeFailure(verdict));
        verdict.Report.Tally.FailedChanges.Should().BePositive();
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Play_HeartbeatEverySecond_InvariantsHoldAndClusterRecovers() =>
        PlayMany("fast heartbeats", fixedSeedCount: 2, seed => RandomScenario.Of(seed).WithHeartbeatEverySecond());

    [Fact]
    [Trait("Category", "Long")]
    public void Play_RunThatCrashes_NamesEachSeed()
    {
        var stepForNobody = new ScenarioStep { At = TimeSpan.Zero, Do = StepKind.Kill, Workers = "99" };
        var scenario = new Scenario { Workers = 3, Collections = 0, Steps = [stepForNobody] };

        var play = () => Play(7, 8, seed => scenario with { Seed = seed });

        play.Should().Throw<Exception>().WithMessage("*seed 7: *FormatException*seed 8: *FormatException*");
    }

    private void PlayMany(
        string series,
        int fixedSeedCount,
        Func<int, Scenario> createScenario,
        Func<Scenario, ScenarioVerdict>? play = null,
        string[]? mustReach = null)
    {
        var (firstSeed, lastSeed) = GetSeedRange(fixedSeedCount);
        var reached = new List<string>();
        var counts = GoldenExemptions.Describe(series, Play(firstSeed, lastSeed, createScenario, PlayAndNote));
        Array.ForEach(counts, output.WriteLine);
        foreach (var (situation, count) in reached.Order(StringComparer.Ordinal).CountBy(situation => situation))
        {
            output.WriteLine($"{series}: {count} seeds reached '{situation}'");
        }

        if (firstSeed == 1 && lastSeed == fixedSeedCount)
        {
            GoldenExemptions.ShouldEqual(series, counts);
            (mustReach ?? []).Except(reached).Should().BeEmpty("a series proves nothing about what it never reaches");
        }

        ScenarioVerdict PlayAndNote(Scenario scenario)
        {
            var verdict = (play ?? Play)(scenario);
            reached.AddRange(verdict.Reached);
            return verdict;
        }
    }

    // Returns the exemptions that each seed needed.
    private IReadOnlySet<Exemption>[] Play(
        int firstSeed, int lastSeed, Func<int, Scenario> createScenario, Func<Scenario, ScenarioVerdict>? play = null)
    {
        var failureMessages = new List<string>();
        var verdicts = new List<(IReadOnlySet<Exemption> Exemptions, int Returns)>();
        for (var seed = firstSeed; seed <= lastSeed; seed++)
        {
            var scenario = createScenario(seed);
            if (FindFailure(scenario, PlayAndCount) is { } failure)
            {
                failureMessages.Add($"seed {seed}: {scenario.Kind}: {failure}");
            }
        }

        output.WriteLine($"returns: {string.Join(", ", verdicts.Select(verdict => verdict.Returns))}");
        failureMessages.Should().BeEmpty("{0}", string.Join('\n', failureMessages));
        return [.. verdicts.Select(verdict => verdict.Exemptions)];

        ScenarioVerdict PlayAndCount(Scenario scenario)
        {
            var verdict = (play ?? Play)(scenario);
            verdicts.Add((verdict.Exemptions, verdict.Report.Tally.Returns));
            return verdict;
        }
    }

    private static string? FindFailure(Scenario scenario, Func<Scenario, ScenarioVerdict> play)
    {
        try
        {
            var verdict = play(scenario);
            return verdict.Failures.Length == 0 ? null : DescribeFailure(verdict);
        }
        catch (Exception crash)
        {
            // A crash must name its seed too, and must not keep the other seeds from being played.
            return $"{crash}\nScenario file to reproduce this run:\n{ScenarioFile.Serialize(scenario)}";
        }
    }

    private static string DescribeFailure(ScenarioVerdict verdict)
    {
        var history = verdict.State.History.Entries.TakeLast(MaxHistoryEntries);
        var findings = HealthReport.Of(verdict.State).Findings;
        return string.Join(
            '\n',
            [
                string.Join("; ", verdict.Failures),
                ScenarioReportFormatter.FormatDiagnostics(verdict.Report),
                "The findings:",
                .. findings.Select(found => $"{found.CheckName}: {found.Problem}. {found.Outlook} {found.Advice}"),
                "The driver's history:",
                .. history.Select(entry => $"{entry.UnixMs} {entry.Text}"),
            ]);
    }

    // Balancing may use up a shard's last spare worker, which blocks a later repair. Such a run passes if the driver
    // reports the blocked repair, and if the same scenario recovers with reserve_spare_worker=1.
    private static ScenarioVerdict Play(Scenario scenario)
    {
        var verdict = PlayWithScrubsIfRequested(scenario);
        return verdict.IsWaitingForSpareWorker
            ? PlayWithScrubsIfRequested(scenario.WithSetting("reserve_spare_worker", 1))
            : verdict;
    }

    // A move whose leader has restarted keeps its source until a scrub. Such a run passes if the driver asks for the
    // scrub, and if the same scenario recovers with an operator who runs it.
    private static ScenarioVerdict PlayWithScrubsIfRequested(Scenario scenario)
    {
        var verdict = ScenarioVerdict.Play(scenario);
        return verdict.IsWaitingForScrub ? ScenarioVerdict.Play(scenario, hasOperator: true) : verdict;
    }

    private static ScenarioVerdict PlayWithOperator(Scenario scenario) =>
        ScenarioVerdict.Play(scenario, hasOperator: true);

    private static ScenarioVerdict RequirePromotion(ScenarioVerdict verdict) =>
        verdict.Require(verdict.Report.Tally.Promotions > 0, "no learner was promoted");

    // A run without a return would prove nothing.
    private static ScenarioVerdict PlayReturns(Scenario scenario)
    {
        var verdict = PlayWithScrubsIfRequested(scenario);
        return verdict.Require(verdict.Report.Tally.Returns > 0, "no replica returned");
    }

    private static ScenarioVerdict PlayReturnsAndRestore(Scenario scenario)
    {
        var returnsAtFreeze = 0;
        var verdict = ScenarioVerdict.Play(scenario, hasOperator: true, prepare: run => run.Applied += (_, after) =>
        {
            if (after.Freeze is not null)
            {
                returnsAtFreeze = run.Cluster.Tally.Returns;

                // The restore may come while a later move's target runs a shard. That worker then needs a restart.
                run.Cluster.Inspector.Cluster.ForgetWhatTheBackupLacks();
            }
        });
        return verdict
            .Require(returnsAtFreeze > 0, "no replica returned before the restore")
            .Require(verdict.Report.Tally.Returns > returnsAtFreeze, "no replica returned after the restore");
    }

    // Early scrubs stop most damage from spreading, so most operators come late.
    private static ScenarioVerdict PlayWithRepairs(Scenario scenario) => ScenarioVerdict.PlayWithRepairs(
        scenario, scenario.Seed % 4 == 0 ? OperatorHabit.RunsScrubber : OperatorHabit.ComesLate);

    // Without a spare worker, nothing happens until the operator asks.
    private static ScenarioVerdict PlayWithSecondFailure(Scenario scenario, bool restores)
    {
        var stage = RandomRepairs.GetStage(scenario.Seed);
        var asksAtOnce = stage.RemovesFirst || scenario.Seed % 3 == 0;
        var habit = asksAtOnce ? OperatorHabit.ScrubsAlways : OperatorHabit.ScrubsAlwaysAndWaits;
        return ScenarioVerdict.PlayWithRepairs(scenario, habit, run => new SecondFailure(run, stage, restores));
    }

    private static (int First, int Last) GetSeedRange(int defaultCount)
    {
        if (Environment.GetEnvironmentVariable(SeedsVariable) is not { } range)
        {
            return (Seeds.First, Seeds.First + defaultCount - 1);
        }

        var bounds = range.Split('-');
        return (int.Parse(bounds[0], CultureInfo.InvariantCulture), int.Parse(bounds[^1], CultureInfo.InvariantCulture));
    }
}
