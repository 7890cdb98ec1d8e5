namespace Vectron.PlacementDriver.WorkerCheck.Tests;

/// <summary>Checks the stand-in for change 18.</summary>
[Trait("Category", "Long")]
public sealed class LearnerTests : IDisposable
{
    // Only the trial start succeeds, so that the recipes end at once.
    private const string ExitAfterTrial = """[ "$(wc -l <"$here/starts")" = 1 ] || exit 1""";

    private readonly Sandbox sandbox = new();

    [LinuxTheory(Sandbox.Reason)]
    [InlineData(LearnerDefect.Sound)]
    [InlineData(LearnerDefect.ReportsLearnerTwice)]
    public async Task Check_OfASoundBuild_Passes(LearnerDefect defect)
    {
        sandbox.WriteStandIn(defect);

        var run = await sandbox.CheckAsync("18");

        run.Changes.Should().Equal("18 works: a learner votes only after its promotion, and survives restarts");
        run.ExitCode.Should().Be(0);
        sandbox.AssertNothingIsLeft();
    }

    [LinuxTheory(Sandbox.Reason)]
    [InlineData(LearnerDefect.ReportsNoLearner, "the leader does not add or report the learner")]
    [InlineData(LearnerDefect.ReportsLearnerAsVoter, "the learner is not reported in learner_ids")]
    [InlineData(LearnerDefect.AddsLearnerAsVoter, "the learner is not reported in learner_ids")]
    [InlineData(LearnerDefect.CopiesNothing, "a learner got 0 of 10 vectors")]
    [InlineData(LearnerDefect.AddsVoterButReportsLearner, "a learner counts for the majority")]
    [InlineData(LearnerDefect.IsEmptyAfterRestart, "a restarted learner has 0 of 20 vectors")]
    [InlineData(LearnerDefect.NeverPromotes, "the learner is not promoted, or stays in learner_ids")]
    [InlineData(LearnerDefect.OnlyReportsPromotion, "a promoted learner does not count for the majority")]
    [InlineData(LearnerDefect.StaysObserver, "a promoted learner does not vote")]
    [InlineData(
        LearnerDefect.KeepsMarkOfCancelledMove, "a voter keeps the mark of a cancelled move, and does not vote")]
    [InlineData(LearnerDefect.NeverRemovesLearner, "a learner that has left replicas is not removed")]
    public async Task Check_OfABuildThatAnnouncesLearner_NamesItsDefect(LearnerDefect defect, string symptom)
    {
        sandbox.WriteStandIn(defect);

        var run = await sandbox.CheckAsync("18");

        run.Changes.Should().Equal($"18 fails: {symptom}");
        run.ExitCode.Should().Be(7);
    }

    // The newcomer's second start comes before the promotion, and its third after it.
    [LinuxTheory(Sandbox.Reason)]
    [InlineData(LearnerDefect.StartsAsVoter, 1, 1)]
    [InlineData(LearnerDefect.MarksOnlyAtStart, 3, 1)]
    [InlineData(LearnerDefect.KeepsMarkInMemory, 1, 2)]
    [InlineData(LearnerDefect.DeletesMarkAtPromotion, 1, 3)]
    public async Task Check_OfABuildThatStartsWithoutItsMark_ProvokesThePanic(
        LearnerDefect defect, int shard, int starts)
    {
        sandbox.WriteStandIn(defect);

        var run = await sandbox.CheckAsync("18");

        run.Changes.Should().Equal($"18 fails: worker 2 crashed: panic: [{shard:D5}:00002] is not an observer");
        sandbox.Starts.Where(start => start.Contains("-node-id 2 ", StringComparison.Ordinal))
            .Should().HaveCount(starts);
    }

    [LinuxFact(Sandbox.Reason)]
    public async Task Check_OfAChoiceWithChange18_RefusesABuildWithoutLearner()
    {
        sandbox.WriteStandIn();

        var run = await sandbox.RunAsync("worker", "18");

        run.Error.Should().Contain("does not announce learner, so change 18 cannot be checked");
        (run.ExitCode, run.Output).Should().Be((2, ""));
    }

    [LinuxTheory(Sandbox.Reason)]
    [InlineData(false, "16")]
    [InlineData(true, "18")]
    public async Task Check_OfAllChanges_IsFullWithAndWithoutLearner(bool announces, string lastChange)
    {
        sandbox.WriteStandIn(announces ? LearnerDefect.Sound : Defect.None, ExitAfterTrial);

        var run = await sandbox.CheckAsync();

        run.Changes.Last().Should().StartWith($"{lastChange} ");
        ((bool)run.Json["partial"]!).Should().BeFalse();
    }

    public void Dispose() => sandbox.Dispose();
}
