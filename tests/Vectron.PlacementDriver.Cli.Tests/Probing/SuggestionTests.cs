using Vectron.PlacementDriver.Cli.Diagnosis;
using Vectron.PlacementDriver.Cli.Probing;
using Vectron.PlacementDriver.Cli.Tests.Diagnosis;

namespace Vectron.PlacementDriver.Cli.Tests.Probing;

/// <summary>The probe says that reads work only if it saw nothing that can fail a client's call.</summary>
public sealed class SuggestionTests
{
    private static readonly ProbeResult Sound = new(WorkerCount: 3, Failures: []) { AnsweringIds = [1, 2, 3] };

    [Theory]
    [InlineData("no-spare?", true)]
    [InlineData("node-redundancy?", true)]
    [InlineData("worker-unsteady?", false)]
    [InlineData("node-overloaded?", false)]
    [InlineData("disk-slow?", false)]
    [InlineData("certificate?", false)]
    [InlineData("a-later-check?", false)]
    [InlineData("disk", false)]
    public void WorkingReads_ComeFirst_OnlyBesideHarmlessRisks(string finding, bool isSuggested) =>
        (Suggest(Sound, finding)?.Contains("Reads work", StringComparison.Ordinal) ?? false)
            .Should().Be(isSuggested);

    [Fact]
    public void WorkingReads_AreNotClaimed_BesideAStepThatIsNotOk()
    {
        Suggest(Sound with { UnaskedShardCount = 1 }).Should().BeNull();
        Suggest(Sound with { UncheckedIds = [4], MissingIds = [4] }).Should().BeNull();
        Suggest(Sound, survey: new AddressSurvey(Answers: [], [new AddressFailure("n1:1", AddressFailure.Refused)]))
            .Should().BeNull();
    }

    [Theory]
    [InlineData(true, "reads had to be repeated (no answer)")]
    [InlineData(false, "far slower than the others")]
    public void UnevenReads_NameAllCausesAlike(bool wereRepeated, string reason)
    {
        var timeout = PathSamples.CreateFailure(ProbeProblem.NoAnswer);
        var probe = wereRepeated ? Sound with { Recovered = [timeout] } : Sound with { SlowIds = [2] };

        Suggest(probe).Should().Match("Reads from worker 2 *memory, disk, processor and network*can-stop 2*");
        PathSamples.Describe(probe: probe)[4].Should().Match($"reads not checked: worker 2: {reason}; *network*");
    }

    [Fact]
    public void ErrorThatAWorkerSent_IsNoSlowness()
    {
        var error = PathSamples.CreateFailure(ProbeProblem.FailedRead, "Internal: too many open files");

        Suggest(Sound with { Recovered = [error] }).Should().Match("Some reads from worker 2 failed*logs.")
            .And.NotContainAny("network", "maintenance");
    }

    [Fact]
    public void WorkingReads_AreFollowedByTheirLimits_AndByNoGuess() =>
        Suggest(Sound).Should().Match("Reads work*gateway's host. Not looked at: the gateway and its proxy*")
            .And.NotContain("check");

    private static string? Suggest(ProbeResult probe, string finding = "no-spare?", AddressSurvey? survey = null)
    {
        var status = PathSamples.CreateStatus();
        var path = CallPath.Of(status, survey ?? PathSamples.CreateSurvey(), probe);
        return CallPath.Suggest(path, [DoctorFinding.Of(FindingNotation.Parse(finding))], probe);
    }
}
