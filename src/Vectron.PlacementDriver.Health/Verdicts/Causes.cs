using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Health.Verdicts;

/// <summary>Finds the causes of findings. <see cref="Checks"/> says which check can explain which.</summary>
internal static class Causes
{
    /// <summary>Follows a finding's likeliest causes to their end. One without a cause is its own root.</summary>
    public static HealthFinding FindRoot(HealthFinding finding, IReadOnlyList<HealthFinding> findings)
    {
        // A cause that names its workers or nodes is more specific than one such as a freeze.
        var likeliest = findings.Where(cause => MayExplain(cause, finding) && CoversWorkers(cause, finding))
            .OrderByDescending(cause => cause.GetDefinition().Precedence)
            .ThenByDescending(Findings.IsError)
            .ThenBy(ConcernsWholeCluster)
            .FirstOrDefault();
        return likeliest is null ? finding : FindRoot(likeliest, findings);
    }

    /// <summary>Keeps the order of the findings, but moves each cause ahead of its first symptom.</summary>
    public static List<HealthFinding> MoveAheadOfSymptoms(HealthFinding[] findings)
    {
        List<HealthFinding> ordered = [];
        var isTaken = new bool[findings.Length];
        for (var position = 0; position < findings.Length; position++)
        {
            AddAfterCauses(position);
        }

        return ordered;

        void AddAfterCauses(int symptom)
        {
            if (isTaken[symptom])
            {
                return;
            }

            isTaken[symptom] = true;
            for (var cause = 0; cause < findings.Length; cause++)
            {
                if (!isTaken[cause] && MayExplain(findings[cause], findings[symptom]))
                {
                    AddAfterCauses(cause);
                }
            }

            ordered.Add(findings[symptom]);
        }
    }

    private static bool MayExplain(HealthFinding cause, HealthFinding symptom) =>
        cause.GetDefinition().Explains.Contains(symptom.GetDefinition())
        && !IsRuledOut(cause, symptom)
        && HaveSameSubject(cause, symptom);

    // The cases in which it depends on the findings, and not only on their checks.
    private static bool IsRuledOut(HealthFinding cause, HealthFinding symptom)
    {
        // The finding of the check common-cause stands for this one.
        if (cause.HasCommonCause)
        {
            return true;
        }

        // Nothing explains why a driver has only one node.
        if (symptom.Is(Checks.NodeRedundancy) && !Findings.IsError(symptom))
        {
            return true;
        }

        // The warning also follows a deliberate reset, so a freeze or a failing worker must keep its own advice.
        if (cause.Is(Checks.LostState) && !Findings.IsError(cause))
        {
            return !symptom.Is(Checks.ReplicationFactor) && !symptom.Is(Checks.Room);
        }

        // A disk that is merely above the high-water mark still takes the writes of Raft.
        if (cause.Is(Checks.WorkerDiskFull))
        {
            return !cause.Degrades;
        }

        // The stray call of a stranger does not explain why workers are missing.
        if (cause.Is(Checks.ClientRefused) && symptom.Is(Checks.ReplicationFactor))
        {
            return !cause.Degrades;
        }

        // A client's certificate stops no node, and neither does one that is only about to expire.
        if (cause.Is(Checks.Certificate) && symptom.WorkerIds.Count == 0)
        {
            return cause.NodeIds.Count == 0 || !Findings.IsError(cause);
        }

        return false;
    }

    private static bool HaveSameSubject(HealthFinding cause, HealthFinding symptom)
    {
        if (ConcernsWholeCluster(cause) || ConcernsWholeCluster(symptom))
        {
            return true;
        }

        if (cause.ShardIds.Count > 0 && symptom.ShardIds.Count > 0)
        {
            return Findings.CoversShards(cause, symptom);
        }

        return cause.NodeIds.Intersect(symptom.NodeIds).Any()
            || cause.GetAllWorkerIds().Intersect(symptom.GetAllWorkerIds()).Any();
    }

    // One worker's certificate does not explain the silence of another.
    private static bool CoversWorkers(HealthFinding cause, HealthFinding symptom) =>
        ConcernsWholeCluster(cause) || !symptom.WorkerIds.Except(cause.GetAllWorkerIds()).Any();

    private static bool ConcernsWholeCluster(HealthFinding finding) =>
        finding.GetDefinition().IsClusterWide
        && finding is { WorkerIds.Count: 0, ShardIds.Count: 0, NodeIds.Count: 0 };
}
