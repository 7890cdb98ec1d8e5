namespace Vectron.PlacementDriver.Scrubbing.Tests;

/// <summary>Scrubs every view of a vector's histories, and says for each copy whether it can be right.</summary>
internal static class VoteModel
{
    // Vectors from before the first replacement, which newcomers lack, and from after the last, which all hold.
    private static readonly (int Old, int New)[] Backgrounds = [(0, 0), (0, 2), (5, 2)];

    /// <summary>Returns what a scrub concludes about each copy that answers, in each view and background.</summary>
    public static IEnumerable<Verdict> Judge(IEnumerable<VectorHistory> histories)
    {
        return
            from truths in histories.ToLookup(history => history.Copies, history => history.Truth)
            let view = truths.Key
            where view.Answers.Any(char.IsDigit)
            from background in Backgrounds
            where background.New > 0 || !view.Answers.Contains(VoteView.Absent, StringComparison.Ordinal)
            let outcome = view.Scrub(background.Old, background.New)
            from copy in view.AnsweringCopies
            let result = outcome.Results[copy]
            select new Verdict(
                view,
                background.Old > 0,
                copy,
                MayBeRight: truths.Contains(view.NameAnswer(view.Answers[copy])),
                IsBlamed: result.MissingIds.Contains("0") || result.StaleIds.Contains("0"));
    }

    /// <summary>What the model and a scrub say about one copy of a view.</summary>
    internal sealed record Verdict(VoteView View, bool HasOldVectors, int Copy, bool MayBeRight, bool IsBlamed);
}
