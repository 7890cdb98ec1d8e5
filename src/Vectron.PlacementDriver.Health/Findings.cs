using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Health;

/// <summary>Creates findings. An error always degrades the cluster.</summary>
public static class Findings
{
    /// <summary>The severity of a finding about something that does not work, or puts data at risk.</summary>
    public const string ErrorSeverity = "error";

    /// <summary>The severity of any other finding.</summary>
    public const string WarningSeverity = "warning";

    private const int MaxPerCheck = 20;

    /// <summary>Creates an error.</summary>
    public static HealthFinding Error(string problem, AdviceText advice, params IEnumerable<ulong> nodeIds) =>
        Create(isError: true, problem, advice, nodeIds);

    /// <summary>Creates a warning.</summary>
    internal static HealthFinding Warning(string problem, AdviceText advice, params IEnumerable<ulong> nodeIds) =>
        Create(isError: false, problem, advice, nodeIds);

    /// <summary>Creates an error or a warning.</summary>
    public static HealthFinding Create(
        bool isError, string problem, AdviceText advice, params IEnumerable<ulong> nodeIds) =>
        new()
        {
            Severity = isError ? ErrorSeverity : WarningSeverity,
            Degrades = isError,
            Count = 1,
            Problem = problem,
            Advice = advice.Text,
            Commands = { advice.Commands },
            OtherCommands = { advice.OtherCommands },
            NodeIds = { nodeIds },
            Summary = new SummaryParts(),
            WarnsAgainstRestart = false,
        };

    /// <summary>Gives findings the name of their check. If there are many, the last one sums up those that are left out.</summary>
    public static HealthFinding[] OfCheck(CheckDefinition check, params IEnumerable<HealthFinding> findings)
    {
        var listed = findings.ToArray();

        // The summary takes a line itself, so it is used only if it replaces at least two findings.
        if (listed.Length > MaxPerCheck + 1)
        {
            var summary = Summarize(check.Name, omitted: listed[MaxPerCheck..]);
            listed = [.. listed[..MaxPerCheck], summary];
        }

        foreach (var finding in listed)
        {
            finding.Check = check.Name;
        }

        return listed;
    }

    /// <summary>Whether a finding comes from a check.</summary>
    public static bool Is(this HealthFinding finding, CheckDefinition check) => finding.Check == check.Name;

    /// <summary>Looks up a finding's check in the catalogue.</summary>
    internal static CheckDefinition GetDefinition(this HealthFinding finding) => Checks.Named(finding.Check);

    /// <summary>The workers that a finding names, and those that it concerns besides.</summary>
    public static IEnumerable<ulong> GetAllWorkerIds(this HealthFinding finding) =>
        finding.WorkerIds.Union(finding.Summary?.RelatedWorkerIds ?? []);

    /// <summary>Whether a finding is an error. An unknown severity counts as an error.</summary>
    public static bool IsError(HealthFinding finding) => finding.Severity != WarningSeverity;

    /// <summary>Whether a finding concerns all shards of another, as far as their shortened lists show.</summary>
    internal static bool CoversShards(HealthFinding finding, HealthFinding other) =>
        other.Count <= finding.Count && other.ShardIds.All(finding.ShardIds.Contains);

    private static HealthFinding Summarize(string check, HealthFinding[] omitted)
    {
        var summary = Create(
            isError: omitted.Any(IsError),
            problem: $"the check {check} has {omitted.Length} more findings",
            advice: "fix the ones above, then check again");
        summary.Count = omitted.Length;
        summary.Summary.IsRemainder = true;
        return summary;
    }
}
