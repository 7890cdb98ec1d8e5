using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Health.Verdicts;

/// <summary>Groups findings for <c>doctor</c> and the page: each cause once, with a step and its effects.</summary>
public static class HealthSummary
{
    /// <summary>Returns the entries, in the order of <see cref="ClusterVerdict.GetFindings"/>.</summary>
    public static SummaryEntry[] Of(ClusterHealth health)
    {
        var findings = ClusterVerdict.GetFindings(health).Where(finding => !finding.HasCommonCause).ToList();
        var roots = findings.ConvertAll(finding => Causes.FindRoot(finding, findings));
        var causes = findings.Where(roots.Contains).ToList();
        var hasOutage = findings.Exists(
            finding => Findings.IsError(finding) || finding.GetDefinition().Impact == ClientImpact.WarnsOfOutage);

        List<SummaryEntry> entries = [];
        foreach (var alike in GroupAlike(causes))
        {
            var related = findings.Where((_, index) => alike.Contains(roots[index])).ToList();
            entries.Add(CreateEntry(alike, related, hasOutage));
        }

        return [.. entries];
    }

    private static SummaryEntry CreateEntry(List<HealthFinding> alike, List<HealthFinding> related, bool hasOutage)
    {
        // The details of how the cluster was set up would distract from an outage.
        var cause = alike[0];
        var canWait = hasOutage
            && !cause.Degrades
            && cause.GetDefinition().IsAboutSetup;
        var problems = SummaryText.ListProblems(alike, isBrief: canWait);
        var advice = canWait ? SummaryText.DescribeEssentials(alike) : SummaryText.DescribeStep(alike);
        string[] notes = [.. problems[1..], cause.Outlook, advice];
        return new SummaryEntry(
            Cause: new HealthFinding(cause) { Problem = problems[0] },
            IsError: related.Exists(Findings.IsError),
            Degrades: related.Exists(finding => finding.Degrades),
            Notes: [.. notes.Where(note => note.Length > 0)],
            Effects: DescribeEffects(related.FindAll(finding => !alike.Contains(finding)), alike));
    }

    private static List<List<HealthFinding>> GroupAlike(List<HealthFinding> causes)
    {
        List<List<HealthFinding>> groups = [];
        foreach (var finding in causes)
        {
            if (groups.FindLast(each => IsAlike(each[0], finding)) is { } group)
            {
                group.Add(finding);
            }
            else
            {
                groups.Add([finding]);
            }
        }

        return groups;
    }

    // Findings that need different steps stay apart, so that none gets the advice of another.
    private static bool IsAlike(HealthFinding first, HealthFinding other)
    {
        if ((first.Check, first.Severity, first.Degrades) != (other.Check, other.Severity, other.Degrades))
        {
            return false;
        }

        if (other.Summary is { IsRemainder: true })
        {
            return true;
        }

        return SummaryText.GetGroupStep(first) == SummaryText.GetGroupStep(other)
            && first.Summary?.GroupProblem == other.Summary?.GroupProblem;
    }

    private static List<string> DescribeEffects(List<HealthFinding> symptoms, List<HealthFinding> causes) =>
    [
        .. symptoms.Where(symptom => !symptoms.Append(causes[0]).Any(other => Implies(other, symptom)))
            .GroupBy(symptom => symptom.Check)
            .SelectMany(alike => SummaryText.DescribeEffect(
                [.. alike],
                advising: alike.Where(symptom => !symptoms.Concat(causes).Any(other => Overrules(other, symptom))))),
    ];

    private static bool Overrules(HealthFinding other, HealthFinding symptom) =>
        other.GetDefinition().Overrules.Contains(symptom.GetDefinition())
        && other.Summary.Essential.Length > 0
        && symptom.WorkerIds.All(other.GetAllWorkerIds().Contains)
        && symptom.NodeIds.All(other.NodeIds.Contains);

    // Whether the symptom's line would add nothing to that of the other finding.
    private static bool Implies(HealthFinding other, HealthFinding symptom) =>
        other.GetDefinition().Implies.Contains(symptom.GetDefinition())
        && symptom.Summary.Essential.Length == 0
        && Findings.CoversShards(other, symptom);
}
