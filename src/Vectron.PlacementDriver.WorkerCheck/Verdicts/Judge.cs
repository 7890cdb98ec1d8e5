using Vectron.PlacementDriver.WorkerCheck.Lab;

namespace Vectron.PlacementDriver.WorkerCheck.Verdicts;

/// <summary>Collects what one run of a recipe finds out about its changes.</summary>
internal sealed class Judge(IReadOnlyList<int> changes)
{
    private readonly Dictionary<int, ChangeResult> findings = [];
    private int? blamed;

    /// <summary>Ends the recipe unless a condition holds without which its steps would prove nothing.</summary>
    public static void Control(bool holds, string expectation)
    {
        if (!holds)
        {
            throw new UntestedException($"a control failed: {expectation}");
        }
    }

    /// <summary>Fails a change unless a condition holds. The recipe goes on, and the first symptom is kept.</summary>
    public void Expect(int change, bool holds, string symptom) =>
        Note(holds ? Works(change) : new ChangeResult(change, ChangeVerdict.Fails, symptom));

    /// <summary>Leaves a change untested.</summary>
    public void Skip(int change, string reason) => Note(new ChangeResult(change, ChangeVerdict.Untested, reason));

    /// <summary>From now on, a crash fails this change. The recipe has finished with its other changes.</summary>
    public void BlameCrashesOn(int change) => blamed = change;

    public bool HasFailed(int change) => findings.GetValueOrDefault(change)?.Verdict == ChangeVerdict.Fails;

    /// <summary>Returns a result for each of the recipe's changes.</summary>
    /// <param name="failure">What ended the recipe early, or null if it ran to its end.</param>
    public IReadOnlyList<ChangeResult> Conclude(Exception? failure) =>
        [.. changes.Select(change => Conclude(change, failure))];

    private ChangeResult Conclude(int change, Exception? failure)
    {
        var found = findings.GetValueOrDefault(change);
        if (failure is null)
        {
            return found ?? throw new InvalidOperationException($"the recipe did not judge change {change}");
        }

        var wasFinished = blamed is not null && change != blamed;
        if (wasFinished && found is not null)
        {
            return found;
        }

        var isToBlame = failure is WorkerCrashException && change == blamed;
        var verdict = isToBlame ? ChangeVerdict.Fails : ChangeVerdict.Untested;
        return new ChangeResult(change, verdict, failure.Message).OrWorse(found);
    }

    private static ChangeResult Works(int change) =>
        new(change, ChangeVerdict.Works, RecommendedChange.Get(change).Effect);

    private void Note(ChangeResult result) =>
        findings[result.Change] = result.OrWorse(findings.GetValueOrDefault(result.Change));
}
