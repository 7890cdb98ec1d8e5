using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Shared.Health;

/// <summary>Knows which findings can be the cause of others.</summary>
internal static class Causes
{
    private static readonly string[] MissingReplicaSymptoms =
    [
        "shards-no-majority", "shards-leaderless", "last-copy", "shards-at-risk", "shards-under-replicated",
        "replication-factor",
    ];

    private static readonly string[] MissingNodeSymptoms = ["no-answer", "leader", "node-waiting", "node-redundancy"];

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

    private static bool MayExplain(HealthFinding cause, HealthFinding symptom) => cause.Check switch
    {
        // The finding of the check common-cause stands for this one.
        _ when cause.HasCommonCause => false,

        // These are only warnings if the workers hold no replicas.
        "common-cause" or "worker-down" when !Findings.IsError(cause) => symptom.Check == "replication-factor",

        "frozen" or "common-cause" or "worker-down" or "worker-retired" or "worker-joining" or "worker-later"
            or "worker-disk" or "worker-hung" or "list-too-long" or "replicas-removed" =>
            MissingReplicaSymptoms.Contains(symptom.Check),
        "copies-marked" => symptom.Check is "last-copy" or "shards-under-replicated",
        "certificate" when cause.WorkerIds.Count > 0 => symptom.Check is "common-cause" or "worker-down",
        "certificate" when cause.NodeIds.Count > 0 && Findings.IsError(cause) =>
            MissingNodeSymptoms.Contains(symptom.Check),
        "node-down" or "node-directory" => MissingNodeSymptoms.Contains(symptom.Check),
        "node-overloaded" or "disk-slow" => IsSymptomOfSlowNode(cause, symptom),
        _ => false,
    };

    private static bool IsSymptomOfSlowNode(HealthFinding slowNode, HealthFinding symptom) => symptom.Check switch
    {
        "no-answer" or "leader" => true,
        "node-down" or "node-waiting" or "lag" => slowNode.NodeIds.Intersect(symptom.NodeIds).Any(),
        _ => false,
    };
}
