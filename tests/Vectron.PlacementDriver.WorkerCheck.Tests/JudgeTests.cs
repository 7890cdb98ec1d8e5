using Vectron.PlacementDriver.WorkerCheck.Lab;
using Vectron.PlacementDriver.WorkerCheck.Verdicts;

namespace Vectron.PlacementDriver.WorkerCheck.Tests;

public sealed class JudgeTests
{
    private static readonly WorkerCrashException Crash = new("crashed");
    private static readonly UntestedException Timeout = new("waited");

    private readonly Judge judge = new([1, 4]);

    [Fact]
    public void Conclude_KeepsTheFirstSymptom()
    {
        judge.Expect(1, false, "first");
        judge.Expect(1, false, "second");
        judge.Expect(1, true, "third");
        judge.Expect(4, true, "fourth");

        Conclude(failure: null).Should().Equal("Fails: first", "Works: searches are answered during a snapshot");
    }

    [Fact]
    public void Conclude_AfterATimeout_KeepsFailuresButPassesNothing()
    {
        judge.Expect(1, false, "symptom");
        judge.Expect(4, true, "");

        Conclude(Timeout).Should().Equal("Fails: symptom", "Untested: waited");
    }

    [Fact]
    public void Conclude_AfterACrashThatNoStepProvoked_FailsNothing()
    {
        judge.Expect(1, true, "");

        Conclude(Crash).Should().Equal("Untested: crashed", "Untested: crashed");
    }

    [Fact]
    public void Conclude_AfterAProvokedCrash_FailsOnlyTheBlamedChange()
    {
        judge.Expect(1, true, "");
        judge.BlameCrashesOn(4);

        Conclude(Crash).Should().Equal("Works: a snapshot replaces the shard's vectors", "Fails: crashed");
    }

    [Fact]
    public void Conclude_AfterATimeout_DoesNotFailTheBlamedChange()
    {
        judge.Skip(1, "skipped");
        judge.BlameCrashesOn(4);

        Conclude(Timeout).Should().Equal("Untested: skipped", "Untested: waited");
    }

    private IEnumerable<string> Conclude(Exception? failure) =>
        judge.Conclude(failure).Select(result => $"{result.Verdict}: {result.Finding}");
}
