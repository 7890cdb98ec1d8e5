using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Health.Checkers;

namespace Vectron.PlacementDriver.Domain.Answers;

/// <summary>
/// Selects the health findings that explain why replicas move or stay. These findings are listed at the end of
/// plans and progress reports.
/// </summary>
internal static class MoveFindings
{
    /// <summary>What a forecast says if it stopped early.</summary>
    public const string PartialForecastNote =
        "The forecast stops here to limit its cost, so more moves may follow. "
        + "'vectron-pd doctor' lists the problems that call for them.";

    /// <summary>What a complete plan says instead of the findings if it has used up its budget.</summary>
    public const string OmittedFindingsNote =
        "The reasons why replicas stay are left out to limit the cost. 'vectron-pd doctor' lists them.";

    /// <summary>Describes each relevant finding in one line.</summary>
    /// <param name="snapshot">The state.</param>
    /// <param name="isForecastPartial">Whether the forecast has used up its budget, so that the shards are not checked again.</param>
    /// <param name="isHypothetical">Whether the state is the result of a change that has not been made.</param>
    /// <returns>The lines, and whether any finding calls for a move.</returns>
    public static (string[] Lines, bool NeedsMoves) Describe(
        PlacementSnapshot snapshot, bool isForecastPartial, bool isHypothetical = false)
    {
        if (isForecastPartial)
        {
            return (Lines: [PartialForecastNote], NeedsMoves: true);
        }

        var findings = HealthReport.Of(snapshot, ConcernsMoves).Findings;
        var lines = isHypothetical
            ? findings.Where(WouldRemainAfterMoves).Select(DescribeHypothetical)
            : findings.Select(DescribeActual);
        return (Lines: [.. lines], NeedsMoves: findings.Any(CallsForMoves));
    }

    private static bool ConcernsMoves(Checker checker) => checker.FixedBy is not null || checker.CanBlockMoves;

    private static bool WouldRemainAfterMoves(Finding finding) =>
        !CallsForMoves(finding) || finding.Obstacles.Length > 0;

    // A finding has an outlook if the driver plans moves for it, or waits to do so.
    private static bool CallsForMoves(Finding finding) => finding.Outlook.Length > 0;

    private static string DescribeActual(Finding finding) =>
        $"{Wording.ToSentence(finding.Problem)} {finding.Outlook}".TrimEnd();

    private static string DescribeHypothetical(Finding finding)
    {
        // A drain has its own wording, because the worker is only assumed to be draining.
        var problem = finding.CheckName == DrainChecker.CheckName
            ? $"The drain of {Wording.FormatWorkers(finding.WorkerIds)} would have to wait."
            : $"In that case: {Wording.ToSentence(finding.Problem)}";
        return $"{problem} {finding.Obstacles}".TrimEnd();
    }
}
