using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.WorkerCheck.Verdicts;

/// <summary>The verdict on one change.</summary>
/// <param name="Change">The change's number.</param>
/// <param name="Verdict">The verdict.</param>
/// <param name="Finding">What works, the symptom of a failure, or why the change was not tested.</param>
internal sealed record ChangeResult(int Change, ChangeVerdict Verdict, string Finding)
{
    /// <summary>The finding, with a remark if no symptom was provoked.</summary>
    public string Detail => RecommendedChange.Get(Change).IsInspected && Verdict != ChangeVerdict.Untested
        ? $"{Finding} (judged by inspection)"
        : Finding;

    /// <summary>Returns the worse of two results. Of two equal verdicts, the earlier one counts.</summary>
    public ChangeResult OrWorse(ChangeResult? earlier) => earlier?.Verdict >= Verdict ? earlier : this;

    /// <summary>Formats the result for people. The detail may quote a worker, so it is escaped.</summary>
    public string ToLine()
    {
        var verdict = Verdict switch
        {
            ChangeVerdict.Works => "works",
            ChangeVerdict.Fails => "fails",
            _ => "not tested",
        };
        return $"{Change,2}  {verdict,-10}  {VisibleText.Of(Detail)}";
    }
}
