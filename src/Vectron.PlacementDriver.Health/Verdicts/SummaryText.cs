using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Health.Verdicts;

/// <summary>
/// Writes the lines of a <see cref="SummaryEntry"/> from the <see cref="SummaryParts"/> of findings of one kind. Where
/// a part is missing, it uses the whole text.
/// </summary>
internal static class SummaryText
{
    private const int MaxProblems = 3;

    /// <summary>Lists the problems. Of many, it describes the first and names the others' workers.</summary>
    public static string[] ListProblems(List<HealthFinding> alike, bool isBrief)
    {
        if (HaveGroupProblem(alike))
        {
            return [alike[0].Summary.GroupProblem];
        }

        // There are few nodes, and each may have noticed something else.
        var problems = alike.Select(finding => isBrief ? GetBrief(finding) : finding.Problem).ToArray();
        if (alike.Count <= MaxProblems || alike[0].NodeIds.Count > 0)
        {
            return problems;
        }

        var others = alike[1..];
        var count = others.Sum(finding => finding.Count);
        var workerIds = others.SelectMany(finding => finding.WorkerIds).Order().ToArray();
        if (workerIds.Length == 0)
        {
            return [problems[0], $"there are {count} more findings of this kind"];
        }

        var unlisted = count > workerIds.Length ? $" and {count - workerIds.Length} more" : "";
        return [problems[0], $"workers {string.Join(", ", workerIds)}{unlisted} have the same problem"];
    }

    /// <summary>Returns the step that the findings share.</summary>
    public static string DescribeStep(List<HealthFinding> alike)
    {
        if (alike is [var only])
        {
            return GetStep(only);
        }

        return HaveGroupProblem(alike) ? GetGroupStep(alike[0]) : $"for each: {GetGroupStep(alike[0])}";
    }

    /// <summary>Returns a finding's step in the form that several findings can share.</summary>
    public static string GetGroupStep(HealthFinding finding) =>
        finding.Summary is { GroupStep.Length: > 0 } parts ? parts.GroupStep : GetStep(finding);

    /// <summary>Returns the advice that must be kept without the step; empty if there is none.</summary>
    public static string DescribeEssentials(IEnumerable<HealthFinding> alike) => string.Join(
        "; ", alike.Select(finding => finding.Summary.Essential).Where(text => text.Length > 0).Distinct());

    /// <summary>Describes symptoms briefly, with the progress of their repair and essential advice.</summary>
    /// <param name="alike">The symptoms.</param>
    /// <param name="advising">Those of them whose essential advice is shown.</param>
    public static IEnumerable<string> DescribeEffect(List<HealthFinding> alike, IEnumerable<HealthFinding> advising)
    {
        var progress = alike[0].Summary.Progress.TrimEnd('.');
        var essentials = DescribeEssentials(advising);
        var ending = (progress.Length > 0 ? $". {progress}" : "") + (essentials.Length > 0 ? $"; {essentials}" : "");
        return ListProblems(alike, isBrief: true).Select(problem => problem + ending);
    }

    private static bool HaveGroupProblem(List<HealthFinding> alike) =>
        alike.Count > 1 && alike[0].Summary is { GroupProblem.Length: > 0 };

    private static string GetBrief(HealthFinding finding) =>
        finding.Summary is { Brief.Length: > 0 } parts ? parts.Brief : finding.Problem;

    private static string GetStep(HealthFinding finding) =>
        finding.NextStep.Length > 0 ? finding.NextStep : finding.Advice;
}
