using Vectron.PlacementDriver.Cli.Probing;
using Vectron.PlacementDriver.Cli.Tests.Diagnosis;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Health.Verdicts;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Probing;

/// <summary>The advice for workers that leave reads unanswered.</summary>
public sealed class HangAdviceTests
{
    private const string Setting = "VECTRON_SEGMENT_ASYNC_INDEX=0";

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public void Advice_FitsTheWorkersHeartbeatsAndBuild(bool sendsHeartbeats, bool isChanged)
    {
        var result = CreateResult(ProbeProblem.Hang, sendsHeartbeats, isChanged ? "full_snapshots" : "write");

        var advice = ProbeFindings.Of(result).Single().Advice;

        advice.Should().StartWith(sendsHeartbeats ? $"check first whether it has {Setting}" : "read its log");
        advice.Contains("Leader updated", StringComparison.Ordinal).Should().Be(sendsHeartbeats);
        advice.Contains("same restart, and then run 'vectron-pd scrub", StringComparison.Ordinal)
            .Should().Be(!isChanged);
    }

    [Theory]
    [InlineData("worker-hung@2")]
    [InlineData("worker-unsteady?@2")]
    public void Summary_NamesTheSettingOnce_WhicheverFindingIsTheCause(string other)
    {
        var result = CreateResult(ProbeProblem.NoAnswer, sendsHeartbeats: true);
        var health = new ClusterHealth { Findings = { FindingNotation.Parse(other) } };
        health.Findings[0].Summary.Essential = health.Findings[0].Is(Checks.WorkerHung) ? Setting : "";

        health.Findings.AddRange(ProbeFindings.Of(result, health.Findings));

        var entry = HealthSummary.Of(health).Should().ContainSingle().Subject;
        entry.Notes.Concat(entry.Effects).Should().ContainSingle(line => line.Contains(Setting));
    }

    [Theory]
    [InlineData(true, "leave them running", true)]
    [InlineData(false, "it does not restart by itself", false)]
    public void WarningAgainstARestart_IsFoundByItsField(bool field, string advice, bool isOverruled)
    {
        var finding = new HealthFinding { Check = "shards-leaderless", Advice = advice, WorkerIds = { 2, 3 } };
        finding.WarnsAgainstRestart = field;

        var own = ProbeFindings.Of(CreateResult(ProbeProblem.Hang, sendsHeartbeats: false), finding).Single();

        own.Advice.EndsWith("even where it warns against a restart", StringComparison.Ordinal).Should().Be(isOverruled);
        finding.Advice.Should().Be(advice);
    }

    private static ProbeResult CreateResult(ProbeProblem problem, bool sendsHeartbeats, params string[] capabilities)
    {
        var worker = new WorkerView { WorkerId = 2, Healthy = sendsHeartbeats, Capabilities = { capabilities } };
        var read = new ProbeRead(worker, new ShardView { ShardId = 1, RouteWorkerIds = { 2 } });
        return new ProbeResult(WorkerCount: 1, [new ProbeFailure(read, problem, Detail: "")]);
    }
}
