using System.Collections.Immutable;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Checkers;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.StateMachine.Answers;

namespace Vectron.PlacementDriver.Planning.Answers;

/// <summary>
/// Selects the health findings that explain why replicas move or stay. These findings are listed at the end of
/// plans and progress reports.
/// </summary>
/// <remarks>
/// Each method returns the lines to print, and whether any finding calls for a move. It adds the reasons for waits,
/// with which some lines end, to <c>waitReasons</c>, so that a client can print each reason only once.
/// </remarks>
internal static class MoveFindings
{
    /// <summary>Replaces the findings if planning stopped early to limit its cost.</summary>
    public const string PartialForecastNote =
        "The forecast stops here to limit its cost, so more moves may follow. "
        + "'vectron-pd doctor' lists the problems that call for them.";

    /// <summary>Replaces the findings if planning finished, but left no budget for checking the shards again.</summary>
    public const string OmittedFindingsNote =
        "The reasons why replicas stay are left out to limit the cost. 'vectron-pd doctor' lists them.";

    /// <summary>Describes the findings of the real state, one per line.</summary>
    public static (string[] Lines, bool NeedsMoves) DescribeReal(PlacementSnapshot snapshot, List<string>? waitReasons)
    {
        var findings = Find(snapshot, focus: null, waitReasons);
        return (Lines: [.. findings.Select(DescribeAsFact)], NeedsMoves: findings.Any(NeedsMove));
    }

    /// <summary>Describes the findings of an assumed state, except those that moves would simply fix.</summary>
    public static (string[] Lines, bool NeedsMoves) DescribeHypothetical(
        PlacementSnapshot snapshot, ImmutableSortedSet<string>? focus, bool mentionsSpares, List<string>? waitReasons)
    {
        var findings = Find(snapshot, focus, waitReasons);
        var lasting = findings
            .Where(finding => !WouldBeFixedByMoves(finding))
            .Where(finding => mentionsSpares || finding.CheckName != Checks.NoSpare.Name);
        return (Lines: [.. lasting.Select(DescribeAsAssumption)], NeedsMoves: findings.Any(NeedsMove));
    }

    private static ImmutableArray<Finding> Find(
        PlacementSnapshot snapshot, ImmutableSortedSet<string>? focus, List<string>? waitReasons)
    {
        var findings = HealthReport.Of(snapshot, ConcernsMoves, focus).Findings;
        waitReasons?.AddRange(
            findings.Select(finding => finding.WaitExplanation).Where(reason => reason.Length > 0).Distinct());
        return findings;
    }

    private static bool ConcernsMoves(Checker checker) => checker.FixedBy is not null || checker.CanBlockMoves;

    // The outlook is a text that says which moves the driver plans for a finding, or why they wait.
    private static bool NeedsMove(Finding finding) => !string.IsNullOrEmpty(finding.Outlook);

    private static bool WouldBeFixedByMoves(Finding finding) =>
        NeedsMove(finding) && string.IsNullOrEmpty(finding.Obstacles);

    private static string DescribeAsFact(Finding finding) =>
        $"{Wording.ToSentence(finding.Problem)} {finding.Outlook}".TrimEnd();

    private static string DescribeAsAssumption(Finding finding)
    {
        // A drain has its own wording, because the worker is only assumed to be draining.
        var problem = finding.CheckName == Checks.WorkerDraining.Name
            ? $"The drain of {Wording.FormatWorkers(finding.WorkerIds)} would have to wait."
            : $"In that case: {Wording.ToSentence(finding.Problem)}";
        return $"{problem} {finding.Obstacles}".TrimEnd();
    }
}
