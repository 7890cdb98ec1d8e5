using Vectron.PlacementDriver.Cli.Commands.Scheduling;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Cli.Tests.Diagnosis;

public sealed class HealthSummaryTests
{
    // A finding is the name of its check. "?" makes it a risk, and "@" gives a worker. Effects are in parentheses.
    [Theory]
    [InlineData("shards-leaderless worker-down@1 clock", "worker-down@1(shards-leaderless) clock()")]
    [InlineData("shards-leaderless worker-down@1 certificate@1", "certificate@1(worker-down@1 shards-leaderless)")]
    [InlineData("worker-down@1 worker-down@2 certificate@1", "certificate@1(worker-down@1) worker-down@2()")]
    [InlineData("common-cause@1@2 client-refused?@1", "client-refused?@1() common-cause@1@2()")]
    [InlineData("clock frozen replication-factor lost-state", "lost-state(frozen replication-factor) clock()")]
    [InlineData("shards-leaderless worker-down@1 lost-state?", "lost-state?() worker-down@1(shards-leaderless)")]
    [InlineData("frozen lost-state?", "lost-state?() frozen()")]
    [InlineData("clock lost-state second-cluster?", "second-cluster?() lost-state() clock()")]
    [InlineData(
        "frozen worker-down@1 shards-at-risk", "frozen() worker-down@1(shards-at-risk, so stop no other worker)")]
    [InlineData("leader node-waiting node-down", "node-down(leader node-waiting)")]
    [InlineData("shards-no-majority shards-leaderless worker-down@1", "worker-down@1(shards-no-majority)")]
    [InlineData("a-later-check worker-down@1", "a-later-check() worker-down@1()")]
    public void Symptoms_AreListedBeneathTheirRootCause(string found, string expected)
    {
        var entries = Summarize(found).Select(entry => $"{entry.Cause.Problem}({string.Join(' ', entry.Effects)})");

        string.Join(' ', entries).Should().Be(expected);
    }

    [Fact]
    public void AllChecksAtOnce_FormNoCycleOfCauses()
    {
        string[] checks = [.. NodeCheckerList.CheckNames, .. Domain.Health.HealthReport.CheckNames];
        var findings = checks.SelectMany(check => new[] { Parse(check), Parse($"{check}@1") }).ToArray();
        Array.ForEach(findings, finding => finding.NodeIds.Add(1));

        Summarize(findings).Should().OnlyContain(entry => Causes.FindRoot(entry.Cause, findings).Equals(entry.Cause));
    }

    [Fact]
    public void Warning_ThatCausesAnError_IsShownAsAnError() =>
        Summarize("worker-retired?@1 shards-at-risk").Should().ContainSingle().Which.IsError.Should().BeTrue();

    [Theory]
    [InlineData("", "advice")]
    [InlineData("step", "step")]
    public void Entry_HasTheNextStep_OrElseAllAdvice(string nextStep, string expected) =>
        Summarize(new HealthFinding(Parse("worker-down@1")) { NextStep = nextStep })[0].Notes.Should().Equal(expected);

    [Fact]
    public void ManyFindingsOfOneKind_AreOneEntryWithAllIds()
    {
        var findings = Enumerable.Range(1, 4)
            .Select(id => new HealthFinding(Parse($"worker-down@{id}")) { Advice = $"run 'disk-lost {id}'" });
        var remainder = new HealthFinding(Parse("worker-down@5@6")) { Advice = Findings.RemainderAdvice, Count = 9 };

        Summarize([.. findings, remainder]).Should().ContainSingle().Which.Notes.Should().Equal(
            "workers 2, 3, 4, 5, 6 and 7 more have the same problem", "for each: run 'disk-lost ID'");
    }

    [Fact]
    public void FindingsWithDifferentSteps_StayApart() =>
        Summarize(Parse("worker-down@1"), new(Parse("worker-down@2")) { NextStep = "wait" }).Should().HaveCount(2);

    [Fact]
    public void Effects_KeepProgressAndTheWarningOfDataLoss_ButNoAdvice()
    {
        var repair = new HealthFinding(Parse("shards-under-replicated?"))
        {
            Problem = "9 shards (1, 2 and 7 more) lack replicas",
            Outlook = "2 moves are in progress. Shard 3 is waiting. Bring worker 1 back.",
        };

        Summarize(Parse("worker-down@1"), Parse("last-copy"), repair)[0].Effects.Should().Equal(
            "last-copy, so do not stop or wipe a worker that holds one",
            "9 shards lack replicas. 2 moves are in progress");
    }

    [Theory]
    [InlineData("room?", true)]
    [InlineData("shards-leaderless", false)]
    [InlineData("worker-suspect?@2", false)]
    [InlineData("health-unknown?", false)]
    [InlineData("leader", false)]
    public void Calls_AreSaidToWork_OnlyIfNoFindingDoubtsIt(string other, bool isSaid) =>
        Summarize($"worker-down@1 shards-at-risk {other}").SelectMany(entry => entry.Effects)
            .Any(effect => effect.EndsWith("should work", StringComparison.Ordinal)).Should().Be(isSaid);

    [Theory]
    [InlineData("room?", true)]
    [InlineData("clock room?", false)]
    [InlineData("worker-suspect?@1 room?", false)]
    [InlineData("clock host-spread?", false)]
    [InlineData("clock trust-replicas?", true)]
    public void AdviceOnTheSetup_WaitsUntilErrorsAreGone(string found, bool hasAdvice) =>
        Summarize(found)[^1].Notes.Contains("advice").Should().Be(hasAdvice);

    [Fact]
    public void RiskOfTheSetup_BesideAnError_KeepsOnlyTheFact()
    {
        var risk = new HealthFinding(Parse("copies?")) { Problem = "2 shards (1, 2) might be empty, so none moves" };

        Summarize(Parse("clock"), risk)[1].Cause.Problem.Should().Be("2 shards might be empty");
    }

    [Fact]
    public void JoinedPauses_KnowEveryKindOfScheduling() =>
        SchedulingCommand.Kinds.Should().HaveCount(RepeatedPauses.KindCount);

    private static SummaryEntry[] Summarize(string found) => Summarize(Array.ConvertAll(found.Split(' '), Parse));

    private static SummaryEntry[] Summarize(params HealthFinding[] findings) =>
        HealthSummary.Of(new ClusterHealth { Findings = { findings } });

    private static HealthFinding Parse(string text)
    {
        var parts = text.Split('@');
        var finding = Findings.Create(isError: !parts[0].EndsWith('?'), text, "advice");
        finding.Check = parts[0].TrimEnd('?');
        finding.WorkerIds.AddRange(parts[1..].Select(ulong.Parse));
        return finding;
    }
}
