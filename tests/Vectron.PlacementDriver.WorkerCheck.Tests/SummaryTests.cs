using Vectron.PlacementDriver.WorkerCheck.Verdicts;

namespace Vectron.PlacementDriver.WorkerCheck.Tests;

public sealed class SummaryTests
{
    [Fact]
    public void Text_BeginsWithTheWarning_AndSaysWhatToDo()
    {
        ChangeResult[] results = [Result(1, "Fails"), Result(2, "Untested"), Result(3, "Fails"), Result(9, "Fails")];
        var summary = new CheckSummary(results)
        {
            AnnouncesFullSnapshots = true,
            LogFolder = "logs",
        };

        var lines = GetLines(summary);

        lines[0].Should().StartWith("This build is not safe to use yet: it announces full_snapshots");
        lines[1..].Should().Equal(
            "These changes fail. Compare your code with the manual:",
            "  1, 3: docs/appendices/worker-changes.md#prevent-lost-vectors",
            "  9: docs/appendices/worker-changes.md#prevent-stalls",
            "These changes are not tested. Remove the cause, and check again:",
            "  2: docs/appendices/worker-changes.md#prevent-lost-vectors",
            "The logs of the checks that did not pass are in logs",
            "This program cannot check your workers' settings. Start every worker with these two:",
            "  VECTRON_SEGMENT_ASYNC_INDEX=0 VECTRON_SEGMENT_SEARCH_MAX_FANOUT=0");
    }

    [Theory]
    [InlineData("Works", "Works", true, 0, false)]
    [InlineData("Untested", "Works", true, 3, true)]
    [InlineData("Fails", "Untested", true, 7, true)]
    [InlineData("Untested", "Fails", false, 7, false)]
    public void ExitCodeAndWarning_FollowTheWorstVerdict(
        string first, string second, bool announces, int exitCode, bool warns)
    {
        var summary = new CheckSummary([Result(1, first), Result(2, second)]) { AnnouncesFullSnapshots = announces };

        ((int)summary.ExitCode).Should().Be(exitCode);
        GetLines(summary)[0].Contains("not safe", StringComparison.Ordinal).Should().Be(warns);
        summary.ToJson().Contains("not safe", StringComparison.Ordinal).Should().Be(warns);
    }

    [Fact]
    public void Text_WhenOnlyTheOptionalChangeFails_NamesItsCapabilityAndItsPage()
    {
        var summary = new CheckSummary([Result(1, "Works"), Result(18, "Fails")]) { AnnouncesFullSnapshots = true };

        var lines = GetLines(summary);

        lines[0].Should().StartWith("This build is not safe to use yet: it announces learner, although change 18");
        lines[2].Should().Be("  18: docs/appendices/optional-worker-changes.md#change-18-learners");
    }

    [Fact]
    public void Text_WhenSplitsFail_NamesTheirRisk()
    {
        var lines = GetLines(new CheckSummary([Result(18, "Works"), Result(21, "Fails")]));

        lines[0].Should().Match("*it announces split, although change 21 fails*A split could lose vectors*");
        lines[2].Should().Be("  21: docs/appendices/optional-worker-changes.md#change-21-splits");
    }

    [Fact]
    public void Line_OfAnUntestedChange_EscapesWhatAWorkerLogged() =>
        new ChangeResult(2, ChangeVerdict.Untested, "\u001b[2J").ToLine().Should().Be(@" 2  not tested  \u001b[2J");

    private static ChangeResult Result(int change, string verdict) =>
        new(change, Enum.Parse<ChangeVerdict>(verdict), "");

    private static string[] GetLines(CheckSummary summary)
    {
        using var text = new StringWriter();
        summary.WriteText(text);
        return text.ToString().Trim().Split(Environment.NewLine);
    }
}
