using static Vectron.PlacementDriver.WorkerCheck.Tests.SplitDefect;

namespace Vectron.PlacementDriver.WorkerCheck.Tests;

/// <summary>Checks the stand-in for change 21.</summary>
[Trait("Category", "Long")]
public sealed class SplitTests : IDisposable
{
    private const string Copying = "during the copy";
    private const string Sealed = "after the seal";
    private const string CalledOff = "after a split is called off";
    private const string LateList = "after a kill, with a list from before the seal";
    private const string Resumed = "after a kill of a sealed origin";
    private const string Routed = "after the routes have changed";

    private readonly Sandbox sandbox = new();

    [LinuxFact(Sandbox.Reason)]
    public async Task Check_OfASoundBuild_Passes_AfterFourKills()
    {
        sandbox.WriteStandIn(SplitsSoundly);

        var run = await sandbox.CheckAsync("21");

        run.Changes.Should().Equal("21 works: a split holds calls, survives kills, and keeps each vector once");
        run.ExitCode.Should().Be(0);
        sandbox.Starts.Should().HaveCount(6, "the trial and the first start come before the kills");
        sandbox.AssertNothingIsLeft();
    }

    [LinuxTheory(Sandbox.Reason)]
    [InlineData(ReportsNoCounts, "before a split", "shard_metrics lacks a shard's true number of vectors")]
    [InlineData(NeverFollows, Copying, "a successor does not report following")]
    [InlineData(SearchesSuccessors, Copying, "a search by name sees a vector twice")]
    [InlineData(NeverSeals, Sealed, "a successor does not report the origin's sealed_epoch")]
    [InlineData(AcknowledgesRefusedWrites, Sealed, "a write is not held, and ends with OK")]
    [InlineData(ChecksEpochFirst, Sealed, "a large upsert is not held, and ends with FailedPrecondition")]
    [InlineData(DoesNotHoldGets, Sealed, "a get is not held, and ends with NotFound")]
    [InlineData(HoldsOnlyFirstChunk, Sealed, "a large upsert is not held, and ends with FailedPrecondition")]
    [InlineData(
        ReleasesAsUnavailable,
        CalledOff,
        "a large upsert that was held ends with Unavailable, not with FailedPrecondition")]
    [InlineData(NeverLiftsSeal, CalledOff, "the origin takes no write")]
    [InlineData(
        ReplaysRefusedWrites, CalledOff + ", and a kill", "the replay applies a write that the seal had refused")]
    [InlineData(CopiesOnlyNewShards, "after a kill during the copy", "a successor does not report following")]
    [InlineData(CopiesNoDeletes, Sealed, "a successor has a deleted vector")]
    [InlineData(CopiesNoUpdates, Sealed, "a successor has an old version of a vector")]
    [InlineData(CopiesNoMetadata, Sealed, "a successor lacks a vector's metadata")]
    [InlineData(CopiesAllKeys, Sealed, "a successor has a vector outside its key range")]
    [InlineData(SkipsLastPass, Sealed, "a successor lacks a vector")]
    [InlineData(CountsEveryWrite, Sealed, "shard_metrics lacks a shard's true number of vectors")]
    [InlineData(KeepsSealInMemory, LateList, "a write is not held, and ends with OK")]
    [InlineData(LiftsSealForOlderList, LateList, "a write is not held, and ends with OK")]
    [InlineData(HoldsOnlyForListedSeal, LateList, "a write is not held, and ends with FailedPrecondition")]
    [InlineData(ForgetsSealedEpoch, Resumed, "a successor does not report the origin's sealed_epoch")]
    [InlineData(SkipsSealedShards, Resumed, "a search by name misses a vector")]
    [InlineData(RefusesEarlyWrites, Resumed, "a successor that has reported sealed_epoch takes no write")]
    [InlineData(IgnoresRetiring, Routed, "a write is still held")]
    [InlineData(SearchesRetiringShards, Routed, "a search by name sees a vector twice")]
    [InlineData(CopiesAfterLastCommand, Routed, "a successor has an old version of a vector")]
    [InlineData(DropsSuccessorsWithOrigin, "after the origin is dropped", "a successor lacks a vector")]
    public async Task Check_OfABuildThatAnnouncesSplit_NamesItsDefect(SplitDefect defect, string phase, string symptom)
    {
        sandbox.WriteStandIn(defect);

        var run = await sandbox.CheckAsync("21");

        run.Changes.Should().Equal($"21 fails: {phase}, {symptom}");
        run.ExitCode.Should().Be(7);
    }

    [LinuxTheory(Sandbox.Reason)]
    [InlineData(SplitsSoundly, "works: shard_metrics has the true number of vectors, also after a restart")]
    [InlineData(CountsEveryWrite, "fails: after updates and deletes, shard_metrics lacks the true number of vectors")]
    [InlineData(CountsNoStoredKeys, "fails: after a restart, shard_metrics lacks the true number of vectors")]
    public async Task Check_OfChange20_TriesTheCounts(SplitDefect defect, string verdict)
    {
        sandbox.WriteStandIn(defect);

        (await sandbox.CheckAsync("20")).Changes.Should().Equal($"20 {verdict}");
    }

    [LinuxFact(Sandbox.Reason)]
    public async Task Check_OfABuildThatCannotStartAReplacedOrigin_ProvokesThePanic()
    {
        sandbox.WriteStandIn(PanicsAtReplacedOrigin);

        var run = await sandbox.CheckAsync("21");

        run.Changes.Should().Equal("21 fails: worker 1 crashed: panic: the shard is replaced");
    }

    [LinuxFact(Sandbox.Reason)]
    public async Task Check_OfAChoiceWithChange21_RefusesABuildWithoutSplit()
    {
        sandbox.WriteStandIn();

        var run = await sandbox.RunAsync("worker", "21");

        run.Error.Should().Contain("does not announce split, so change 21 cannot be checked");
        (run.ExitCode, run.Output).Should().Be((2, ""));
    }

    public void Dispose() => sandbox.Dispose();
}
