using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Shared.Health;

/// <summary>Writes the lines of a <see cref="SummaryEntry"/>. It keeps any text that it does not recognize.</summary>
internal static partial class SummaryText
{
    private const int MaxProblems = 3;

    /// <summary>Lists findings of one kind. Of many, it describes the first and names the others' workers.</summary>
    public static string[] ListProblems(List<HealthFinding> alike)
    {
        // There are few nodes, and each may have noticed something else.
        if (alike.Count <= MaxProblems || alike[0].NodeIds.Count > 0)
        {
            return [.. alike.Select(finding => finding.Problem)];
        }

        var others = alike[1..];
        var count = others.Sum(finding => finding.Count);
        var workerIds = others.SelectMany(finding => finding.WorkerIds).Order().ToArray();
        if (workerIds.Length == 0)
        {
            return [alike[0].Problem, $"there are {count} more findings of this kind"];
        }

        var unlisted = count > workerIds.Length ? $" and {count - workerIds.Length} more" : "";
        return [alike[0].Problem, $"workers {string.Join(", ", workerIds)}{unlisted} have the same problem"];
    }

    /// <summary>Returns the step that findings of one kind share.</summary>
    public static string DescribeStep(List<HealthFinding> alike) =>
        alike is [var only] ? GetStep(only) : $"for each: {GetStepForAnyWorker(alike[0])}";

    /// <summary>Returns a finding's step, with "ID" where a quoted command ends with its worker's id.</summary>
    public static string GetStepForAnyWorker(HealthFinding finding) => finding.WorkerIds is [var id]
        ? GetStep(finding).Replace($" {id}'", " ID'", StringComparison.Ordinal)
        : GetStep(finding);

    /// <summary>Describes symptoms of one kind without advice, except for a warning of further harm.</summary>
    public static IEnumerable<string> DescribeEffect(List<HealthFinding> alike)
    {
        // The reason why a shard waits repeats the cause, and has advice of its own.
        var progress = WaitingShard().Replace(alike[0].Outlook, "").TrimEnd(' ', '.');
        var ending = progress.Length > 0 ? $". {progress}" : "";
        ending += alike[0].Check switch
        {
            "last-copy" => ", so do not stop or wipe a worker that holds one",
            "shards-at-risk" => ", so stop no other worker",
            _ => "",
        };
        return ListProblems(alike).Select(problem => ShardIdList().Replace(problem, "") + ending);
    }

    /// <summary>Shortens a problem to the fact, without its consequence, its reason or the ids of shards.</summary>
    public static string Abbreviate(string problem) =>
        ShardIdList().Replace(problem.Split(", so ")[0].Split(", because ")[0], "");

    private static string GetStep(HealthFinding finding) =>
        finding.NextStep.Length > 0 ? finding.NextStep : finding.Advice;

    [GeneratedRegex(@"Shard \d+ is waiting\..*")]
    private static partial Regex WaitingShard();

    [GeneratedRegex(@"(?<= shards) \([\d, ]+(?:and \d+ more)?\)")]
    private static partial Regex ShardIdList();
}
