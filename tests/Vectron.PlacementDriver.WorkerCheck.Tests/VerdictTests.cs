namespace Vectron.PlacementDriver.WorkerCheck.Tests;

/// <summary>Runs the program against the stand-in.</summary>
[Trait("Category", "Long")]
public sealed class VerdictTests : IDisposable
{
    private const long MaxBytes = 512 << 20;
    private const long TenMinutes = 600_000_000_000;
    private const long Day = 86_400_000_000_000;

    private readonly Sandbox sandbox = new();

    [LinuxFact(Sandbox.Reason)]
    public async Task Check_OfAChangeThatWorks_PrintsItsLineAndTheSummary()
    {
        sandbox.WriteStandIn();
        sandbox.AppendConstants(MaxBytes, Day, int.MaxValue);

        var run = await sandbox.RunAsync("worker", "11");

        run.Should().Be(new CheckOutput(0, Error: "", Output: """
            11  works       segments are never merged, and stay open for a day (judged by inspection)

            The changes that you asked for work.
            A partial run clears no build. Check all changes before you use this one.
            This program cannot check your workers' settings. Start every worker with these two:
              VECTRON_SEGMENT_ASYNC_INDEX=0 VECTRON_SEGMENT_SEARCH_MAX_FANOUT=0

            """));
        sandbox.AssertNothingIsLeft();
    }

    [LinuxFact(Sandbox.Reason)]
    public async Task Check_OfASoundWorker_ListsOnlyTheChangesThatWereAskedFor()
    {
        sandbox.WriteStandIn();

        var run = await sandbox.CheckAsync("14", "5", "10", "14");

        run.Changes.Should().Equal(
            "5 works: full_snapshots is announced",
            "10 works: the index's cleanup does not run (judged by inspection)",
            "14 works: bad queries do no harm");
        run.Json["warning"].Should().BeNull();
        run.ExitCode.Should().Be(0);
        sandbox.AssertNothingIsLeft();
    }

    [LinuxFact(Sandbox.Reason)]
    public async Task Check_WhenAnotherChangeFails_ListsItToo()
    {
        sandbox.WriteStandIn(Defect.NeverAnnouncesData);

        var run = await sandbox.CheckAsync("5");

        run.Changes.Should().Equal(
            "5 works: full_snapshots is announced", "12 fails: has_data is not announced for a used disk");
        run.ExitCode.Should().Be(7);
    }

    [LinuxTheory(Sandbox.Reason)]
    [InlineData(Defect.None, "12 works: data_incarnation and has_data describe the disk")]
    [InlineData(Defect.SendsNoIncarnation, "12 fails: no data_incarnation is sent*")]
    [InlineData(Defect.ForgetsIncarnation, "12 fails: a restart changes the data_incarnation*")]
    [InlineData(Defect.KeepsIncarnationInRaftFolder, "12 fails: the data_incarnation is kept in * or node-N/")]
    [InlineData(Defect.SendsFixedIncarnation, "12 fails: an empty disk gets no new data_incarnation")]
    [InlineData(Defect.SendsIncarnationWhenSearchOnly, "12 fails: a search-only worker sends a data_incarnation")]
    public async Task Check_OfChange12_JudgesTheIncarnation(Defect defect, string result)
    {
        sandbox.WriteStandIn(defect);

        var run = await sandbox.CheckAsync("12");

        run.Changes.Should().ContainSingle().Which.Should().Match(result);
    }

    [LinuxTheory(Sandbox.Reason)]
    [InlineData(Defect.RunsCleanup, "10", 7, "10 fails: the index's cleanup runs (judged by inspection)")]
    [InlineData(Defect.PanicsAtNegativeK, "14", 7, "14 fails: worker 1 crashed: panic: * len out of range")]
    [InlineData(Defect.ExitsAtNegativeK, "14", 3, "14 untested: worker 1 exited with 1: failed to serve gRPC*")]
    [InlineData(Defect.HangsAtNegativeK, "14", 3, "14 untested: worker 1 left a search of shard 1 unanswered")]
    [InlineData(Defect.FindsNothing, "14", 3, "14 untested: a control failed: a search finds 16 vectors")]
    public async Task Check_ThatDoesNotPass_WarnsAndKeepsTheLog(Defect defect, string change, int code, string result)
    {
        sandbox.WriteStandIn(defect, before: "echo starting");

        var run = await sandbox.CheckAsync(change);

        run.Changes.Should().ContainSingle().Which.Should().Match(result);
        run.ExitCode.Should().Be(code);
        $"{run.Json["warning"]}".Should().StartWith("This build is not safe to use yet");
        var logs = $"{run.Json["logs"]}";
        run.Error.Should().Contain(logs);
        File.ReadAllText(Path.Combine(logs, $"change-{change}-worker-1.log")).Should().StartWith("starting");
        sandbox.AssertNothingIsLeft(logs);
    }

    [LinuxFact(Sandbox.Reason)]
    public async Task Check_OnAFullDisk_GivesNoVerdict()
    {
        sandbox.WriteStandIn(before: "echo 'write: no space left on device'");

        var run = await sandbox.CheckAsync("10");

        run.Changes.Should().ContainSingle().Which.Should().Match("10 untested: * is full; free some space*");
        run.ExitCode.Should().Be(3);
    }

    [LinuxTheory(Sandbox.Reason)]
    [InlineData(TenMinutes, 4, "fails")]
    [InlineData(TenMinutes, int.MaxValue, "fails")]
    [InlineData(Day, 4, "fails")]
    [InlineData(Day / 2, int.MaxValue, "untested")]
    public async Task Check_OfOtherThresholds_DoesNotPass(long maxAge, long fanIn, string verdict)
    {
        sandbox.WriteStandIn();
        sandbox.AppendConstants(MaxBytes, maxAge, fanIn);

        var run = await sandbox.CheckAsync("11");

        run.Changes.Should().ContainSingle().Which.Should().StartWith($"11 {verdict}: ");
    }

    public void Dispose() => sandbox.Dispose();
}
