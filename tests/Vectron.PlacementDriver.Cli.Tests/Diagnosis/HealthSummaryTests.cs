using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Health.Verdicts;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using static Vectron.PlacementDriver.Cli.Tests.Diagnosis.FindingNotation;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

public sealed class HealthSummaryTests
{
    // Effects are in parentheses.
    [Theory]
    [InlineData("shards-leaderless~1 worker-down@1 clock", "worker-down@1(shards-leaderless~1) clock()")]
    [InlineData("last-copy~1 worker-down@1 certificate@1", "certificate@1(worker-down@1 last-copy~1)")]
    [InlineData("worker-down@1 worker-down@2 certificate@1", "certificate@1(worker-down@1) worker-down@2()")]
    [InlineData("common-cause@1@2 client-refused?@1", "client-refused?@1() common-cause@1@2()")]
    [InlineData("clock frozen replication-factor lost-state", "lost-state(frozen replication-factor) clock()")]
    [InlineData("last-copy~1 worker-down@1 lost-state?", "lost-state?() worker-down@1(last-copy~1)")]
    [InlineData("worker-disk@1 lost-state?", "lost-state?() worker-disk@1()")]
    [InlineData("frozen lost-state?", "lost-state?() frozen()")]
    [InlineData("clock lost-state second-cluster?", "second-cluster?() lost-state() clock()")]
    [InlineData("frozen worker-down@1 shards-at-risk~1", "frozen() worker-down@1(shards-at-risk~1)")]
    [InlineData("frozen shards-at-risk$1~1", "frozen(shards-at-risk$1~1)")]
    [InlineData("leader node-waiting#1 node-down#2", "node-down#2(leader node-waiting#1)")]
    [InlineData("shards-no-majority$1~1 shards-leaderless$1~1 worker-down@1", "worker-down@1(shards-no-majority$1~1)")]
    [InlineData("shards-at-risk$1~1 worker-unsteady?@1", "worker-unsteady?@1(shards-at-risk$1~1)")]
    [InlineData(
        "shards-at-risk$1~1 worker-down@1 worker-unsteady?@1", "worker-unsteady?@1(worker-down@1 shards-at-risk$1~1)")]
    [InlineData(
        "shards-at-risk$1~2 worker-down@2 worker-unsteady?@1",
        "worker-down@2(shards-at-risk$1~2) worker-unsteady?@1()")]
    [InlineData(
        "clock shards-at-risk$1~1 worker-unsteady?@1 worker-data-missing@1",
        "worker-data-missing@1(worker-unsteady?@1 shards-at-risk$1~1) clock()")]
    [InlineData(
        "probe-epoch@1@2$1 frozen shards-no-majority$1~1~2", "frozen(probe-epoch@1@2$1 shards-no-majority$1~1~2)")]
    [InlineData("probe-epoch@1$1 worker-ignores-lists?@1", "worker-ignores-lists?@1(probe-epoch@1$1)")]
    [InlineData("probe-epoch@1$1 list-too-long~1", "list-too-long~1(probe-epoch@1$1)")]
    [InlineData("probe-epoch@1$1 worker-later@1 lost-state", "lost-state(worker-later@1 probe-epoch@1$1)")]
    [InlineData("probe-epoch@1$1 worker-down@1 certificate@1", "certificate@1(worker-down@1 probe-epoch@1$1)")]
    [InlineData("probe-unreachable@1 worker-unsteady?@1", "worker-unsteady?@1(probe-unreachable@1)")]
    [InlineData("probe-unreachable@1@2 common-cause@1@2", "common-cause@1@2(probe-unreachable@1@2)")]
    [InlineData("probe-unreachable@1 advertised~1", "advertised~1(probe-unreachable@1)")]
    [InlineData("probe-read@1$1 replicas-outside-group?$1~1", "replicas-outside-group?$1~1(probe-read@1$1)")]
    [InlineData("last-copy$1~1 replicas-behind?@1", "replicas-behind?@1(last-copy$1~1)")]
    [InlineData("worker-hung@1 probe-read@1$1", "probe-read@1$1(worker-hung@1)")]
    [InlineData("shards-leaderless$1~1~2 worker-suspect?@1@2", "worker-suspect?@1@2(shards-leaderless$1~1~2)")]
    [InlineData("shards-leaderless$1~1 advertised~1", "advertised~1(shards-leaderless$1~1)")]
    [InlineData("worker-down@1 worker-disk-full@1", "worker-disk-full@1(worker-down@1)")]
    [InlineData("worker-down@1 client-limited?~1", "client-limited?~1(worker-down@1)")]
    [InlineData("client-limited?#1 disk-slow?#1", "disk-slow?#1(client-limited?#1)")]
    [InlineData("replication-factor worker-unknown?", "worker-unknown?(replication-factor)")]
    [InlineData("replication-factor client-refused", "client-refused(replication-factor)")]
    [InlineData("a-later-check worker-down@1", "a-later-check() worker-down@1()")]
    public void Symptoms_AreListedBeneathTheirRootCause(string found, string expected)
    {
        var entries = Summarize(found).Select(entry => $"{entry.Cause.Problem}({string.Join(' ', entry.Effects)})");

        string.Join(' ', entries).Should().Be(expected);
    }

    [Theory]
    [InlineData("shards-leaderless$1~1~2 worker-joining?@4")]
    [InlineData("shards-at-risk$1~1 worker-down@2")]
    [InlineData("last-copy$1 copies-marked$2")]
    [InlineData("node-waiting#1 node-down#2")]
    [InlineData("leader#1 node-down#2")]
    [InlineData("probe-unreachable@1 frozen")]
    [InlineData("probe-unreachable@1 worker-down@2")]
    [InlineData("probe-unreachable@1@2 worker-unsteady?@1")]
    [InlineData("worker-down@1 worker-disk-full?@1")]
    [InlineData("worker-down@1 client-limited?")]
    [InlineData("client-limited? node-overloaded?#1")]
    [InlineData("replication-factor client-refused?")]
    [InlineData("leader certificate@1")]
    [InlineData("leader certificate?#1")]
    [InlineData("worker-down@1 certificate#1")]
    [InlineData("node-redundancy? disk-slow?#1 node-waiting#2")]
    public void Findings_AboutDifferentSubjects_KeepTheirOwnAdvice(string found) =>
        Summarize(found).Should().HaveSameCount(found.Split(' ')).And.OnlyContain(entry => entry.Effects.Count == 0);

    [Fact]
    public void EveryCheck_ExplainsOnlyChecksThatAreDeclaredAboveIt()
    {
        HashSet<CheckDefinition> declared = [];
        foreach (var check in Checks.All)
        {
            check.Explains.Concat(check.Implies).Except(declared).Should().BeEmpty(check.Name);
            declared.Add(check);
        }
    }

    [Fact]
    public void Warning_ThatCausesAnError_IsShownAsAnError() =>
        Summarize("worker-retired?@1 shards-at-risk~1").Should().ContainSingle().Which.IsError.Should().BeTrue();

    [Theory]
    [InlineData("", "advice")]
    [InlineData("step", "step")]
    public void Entry_HasTheNextStep_OrElseAllAdvice(string nextStep, string expected) =>
        Summarize(new HealthFinding(Parse("worker-down@1")) { NextStep = nextStep })[0].Notes.Should().Equal(expected);

    [Fact]
    public void ManyFindingsOfOneKind_AreOneEntryWithAllIds()
    {
        var findings = Enumerable.Range(1, 4).Select(id => new HealthFinding(Parse($"worker-down@{id}"))
        {
            Advice = $"run 'disk-lost {id}'",
            Summary = { GroupStep = "run 'disk-lost ID'" },
        });
        var remainder = new HealthFinding(Parse("worker-down@5@6")) { Count = 9, Summary = { IsRemainder = true } };

        Summarize([.. findings, remainder]).Should().ContainSingle().Which.Notes.Should().Equal(
            "workers 2, 3, 4, 5, 6 and 7 more have the same problem", "for each: run 'disk-lost ID'");
    }

    [Fact]
    public void FindingsWithDifferentSteps_StayApart() =>
        Summarize(Parse("worker-down@1"), new(Parse("worker-down@2")) { NextStep = "wait" }).Should().HaveCount(2);

    [Fact]
    public void Effects_AreBrief_AndKeepProgressAndEssentialAdvice()
    {
        var lastCopy = new HealthFinding(Parse("last-copy~1")) { Summary = { Essential = "wipe nothing" } };
        var repair = new HealthFinding(Parse("shards-under-replicated?~1"))
        {
            Outlook = "2 moves are in progress. Shard 3 is waiting. Bring worker 1 back.",
            Summary = { Brief = "9 shards lack replicas", Progress = "2 moves are in progress." },
        };

        Summarize(Parse("worker-down@1"), lastCopy, repair)[0].Effects.Should().Equal(
            "last-copy~1; wipe nothing", "9 shards lack replicas. 2 moves are in progress");
    }

    [Fact]
    public void ImpliedSymptom_WithEssentialAdvice_IsKept()
    {
        var opening = new HealthFinding(Parse("shards-leaderless$1")) { Summary = { Essential = "do not restart" } };

        Summarize(Parse("shards-no-majority$1"), opening).Should().ContainSingle()
            .Which.Effects.Should().Equal("shards-leaderless$1; do not restart");
    }

    [Fact]
    public void MissingFindings_AreNoProofThatCallsWork() =>
        Summarize("worker-down@1 shards-at-risk~1")[0].Effects.Should().Equal("shards-at-risk~1");

    [Theory]
    [InlineData("room?", true)]
    [InlineData("clock room?", false)]
    [InlineData("worker-suspect?@1 room?", false)]
    [InlineData("clock host-spread?", false)]
    [InlineData("clock trust-replicas?", true)]
    public void AdviceOnTheSetup_WaitsUntilErrorsAreGone(string found, bool hasAdvice) =>
        Summarize(found)[^1].Notes.Contains("advice").Should().Be(hasAdvice);

    [Theory]
    [InlineData(true, "worker-disk-full?@1")]
    [InlineData(false, "shards-leaderless$1~1 worker-disk-full?@1")]
    public void FullDisk_ExplainsMissingLeaders_OnlyIfItIsCritical(bool isCritical, string expected)
    {
        var disk = new HealthFinding(Parse("worker-disk-full?@1")) { Degrades = isCritical };

        var entries = Summarize(Parse("shards-leaderless$1~1"), disk);

        string.Join(' ', entries.Select(entry => entry.Cause.Problem)).Should().Be(expected);
    }

    [Fact]
    public void RiskOfTheSetup_BesideAnError_KeepsOnlyTheFactAndEssentialAdvice()
    {
        var risk = new HealthFinding(Parse("copies?")) { Summary = { Brief = "fact", Essential = "wipe nothing" } };

        var entry = Summarize(Parse("clock"), risk)[1];

        entry.Notes.Prepend(entry.Cause.Problem).Should().Equal("fact", "wipe nothing");
    }

    [Fact]
    public void Findings_WithTheSameGroupProblem_AreJoined()
    {
        var pauses = "a a b".Split(' ').Select(reason => new HealthFinding(Parse("paused?"))
        {
            Summary = { GroupProblem = $"paused for {reason}", GroupStep = "resume all" },
        });

        Summarize([.. pauses]).Select(entry => $"{entry.Cause.Problem}: {entry.Notes.Single()}").Should()
            .Equal("paused for a: resume all", "paused?: advice");
    }

    private static SummaryEntry[] Summarize(string found) => Summarize(Array.ConvertAll(found.Split(' '), Parse));

    private static SummaryEntry[] Summarize(params HealthFinding[] findings) =>
        HealthSummary.Of(new ClusterHealth { Findings = { findings } });
}
