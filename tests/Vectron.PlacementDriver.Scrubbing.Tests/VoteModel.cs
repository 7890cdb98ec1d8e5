using System.Text.RegularExpressions;

namespace Vectron.PlacementDriver.Scrubbing.Tests;

/// <summary>Scrubs every view of a vector's histories, and says for each copy whether it can be right.</summary>
internal static partial class VoteModel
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
            let hint = GetHint(ScrubOutcome.Of(dryRun: true, [outcome]))
            from copy in view.AnsweringCopies
            let result = outcome.Results[copy]
            select new Verdict(
                view,
                background.Old > 0,
                copy,
                MayBeRight: truths.Contains(view.NameAnswer(view.Answers[copy])),
                IsBlamed: result.MissingIds.Contains("0") || result.StaleIds.Contains("0"),
                IsNamedByHint: hint.Contains((char)('1' + copy), StringComparison.Ordinal));
    }

    // Returns the parts of the advice that name the trusted workers and the likely donor.
    private static string GetHint(ScrubOutcome report)
    {
        var shards = report.ShardsWithFindings;
        var workerIds = shards.SelectMany(shard => shard.Copies, (_, copy) => copy.WorkerId);
        var shardsByWorker = workerIds.ToDictionary(id => id, _ => shards);
        var lines = TrustAdvice.Describe(report with { ShardsByWorker = shardsByWorker });
        return string.Concat(lines.Select(line => HintPattern().Match(line).Value));
    }

    [GeneratedRegex(@"(?<=reason to trust ).*(?=, because)|\d+(?= is the likely donor)")]
    private static partial Regex HintPattern();

    /// <summary>What the model and a scrub say about one copy of a view.</summary>
    internal sealed record Verdict(
        VoteView View, bool HasOldVectors, int Copy, bool MayBeRight, bool IsBlamed, bool IsNamedByHint);
}
