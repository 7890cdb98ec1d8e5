namespace Vectron.PlacementDriver.WorkerCheck.Tests;

/// <summary>Checks the stand-in for change 16.</summary>
[Trait("Category", "Long")]
public sealed class RejoinTests : IDisposable
{
    private readonly Sandbox sandbox = new();

    [LinuxTheory(Sandbox.Reason)]
    [InlineData(Defect.None, 0, "16 works: a worker returns to a shard without its old copy")]
    [InlineData(Defect.ReportsNoNodeId, 7, "16 fails: the new node id is not reported")]
    [InlineData(Defect.KeepsOldIndex, 7, "16 fails: the new replica reports the old copy's index")]
    [InlineData(Defect.ErasesLaterShards, 7, "16 fails: the erase deletes another shard's vectors")]
    [InlineData(Defect.KeepsOldVectors, 7, "16 fails: a return leaves the old vectors in place")]
    [InlineData(Defect.LeadsUnderWorkerId, 7, "16 fails: a returned leader does not change or report its members")]
    [InlineData(Defect.ErasesAtEveryStart, 7, "16 fails: a restart erases the returned replica")]
    [InlineData(Defect.StartsUnderLowerId, 7, "16 fails: a shard starts under a lower node id")]
    [InlineData(Defect.ErasesMemberWithoutLog, 7, "16 fails: a member starts anew when its Raft log is missing")]
    [InlineData(Defect.ErasesSkippedShard, 7, "16 fails: a skipped shard loses its vectors")]
    public async Task Check_OfABuildThatAnnouncesRejoin_NamesItsDefect(Defect defect, int code, string result)
    {
        sandbox.WriteStandIn(defect);

        var run = await sandbox.CheckAsync("16");

        run.Changes.Should().Equal(result);
        run.ExitCode.Should().Be(code);
    }

    [LinuxFact(Sandbox.Reason)]
    public async Task Check_OfAChoiceWithChange16_RefusesABuildWithoutRejoin()
    {
        sandbox.WriteStandIn(Defect.LacksRejoin);

        var run = await sandbox.RunAsync("worker", "5", "16");

        run.Error.Should().Contain("does not announce rejoin, so change 16 cannot be checked");
        (run.ExitCode, run.Output).Should().Be((2, ""));
    }

    [LinuxFact(Sandbox.Reason)]
    public async Task Check_OfAllChanges_LeavesOutChange16ForABuildWithoutRejoin()
    {
        // Only the trial start succeeds, so that the recipes end at once.
        sandbox.WriteStandIn(Defect.LacksRejoin, before: """[ "$(wc -l <"$here/starts")" = 1 ] || exit 1""");

        var run = await sandbox.CheckAsync();

        run.Changes.Select(change => change.Split(' ')[0])
            .Should().Equal(Enumerable.Range(1, 15).Select(number => $"{number}"));
        ((bool)run.Json["partial"]!).Should().BeFalse();
    }

    public void Dispose() => sandbox.Dispose();
}
