using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Shared.Health;

/// <summary>Groups findings for <c>doctor</c> and the page: each cause once, with a step and its effects.</summary>
internal static class HealthSummary
{
    private const string NoOutage = "every shard still has a leader and a majority, so reads and writes should work";

    // These risks describe how the cluster was set up. Their details would distract from an outage.
    private static readonly string[] SetupRisks =
        ["copies", "basic-workers", "room", "host-spread", "node-redundancy", "node-count"];

    // A missing worker has these effects even while clients notice nothing.
    private static readonly string[] ReducedRedundancy =
        ["common-cause", "worker-down", "shards-at-risk", "shards-under-replicated", "replication-factor"];

    /// <summary>Returns the entries, in the order of <see cref="ClusterVerdict.GetFindings"/>.</summary>
    public static SummaryEntry[] Of(ClusterHealth health)
    {
        var findings = RepeatedPauses.Join([.. ClusterVerdict.GetFindings(health).Where(each => !each.HasCommonCause)]);
        var roots = findings.ConvertAll(finding => Causes.FindRoot(finding, findings));
        var causes = findings.Where(roots.Contains).ToList();
        var hasOutage = findings.Exists(IsOutage);

        List<SummaryEntry> entries = [];
        foreach (var alike in GroupAlike(causes))
        {
            var cause = alike[0];
            var related = findings.Where((_, index) => alike.Contains(roots[index])).ToList();
            var effects = DescribeEffects(related.FindAll(finding => !alike.Contains(finding)), cause);
            if (entries.Count == 0 && effects.Count > 0 && findings.TrueForAll(SparesClients))
            {
                effects.Insert(0, NoOutage);
            }

            var notes = SummaryText.ListProblems(alike).Skip(1).Append(cause.Outlook).ToList();
            var canWait = hasOutage && !cause.Degrades && SetupRisks.Contains(cause.Check);
            if (canWait)
            {
                cause = new HealthFinding(cause) { Problem = SummaryText.Abbreviate(cause.Problem) };
            }
            else
            {
                notes.Add(SummaryText.DescribeStep(alike));
            }

            notes.RemoveAll(string.IsNullOrEmpty);
            var degrades = related.Exists(finding => finding.Degrades);
            entries.Add(new SummaryEntry(cause, related.Exists(Findings.IsError), degrades, notes, effects));
        }

        return [.. entries];
    }

    private static bool IsOutage(HealthFinding finding) => Findings.IsError(finding)
        || finding.Check is "worker-suspect" or "replicas-outside-group" or "client-refused";

    private static bool SparesClients(HealthFinding finding) => finding.Degrades
        ? ReducedRedundancy.Contains(finding.Check)
        : finding.Check is not ("worker-suspect" or "shards-starting" or "health-unknown");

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

        return other.Advice == Findings.RemainderAdvice
            || SummaryText.GetStepForAnyWorker(first) == SummaryText.GetStepForAnyWorker(other);
    }

    private static List<string> DescribeEffects(List<HealthFinding> symptoms, HealthFinding cause) =>
    [
        .. symptoms.Where(symptom => !symptoms.Append(cause).Any(other => Implies(other, symptom)))
            .GroupBy(symptom => symptom.Check)
            .SelectMany(alike => SummaryText.DescribeEffect([.. alike])),
    ];

    // Whether the symptom's line would add nothing to that of the other finding.
    private static bool Implies(HealthFinding other, HealthFinding symptom) => (other.Check, symptom.Check) switch
    {
        ("shards-no-majority", "shards-leaderless" or "shards-under-replicated") =>
            Findings.CoversShards(other, symptom),
        ("shards-under-replicated", "replication-factor") => true,
        _ => false,
    };
}
