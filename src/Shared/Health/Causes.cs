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

    private static readonly string[] SilenceSymptoms = ["common-cause", "worker-down", "worker-suspect"];

    // A deliberate reset is reported for a day too, so a worker that fails meanwhile must keep its own advice.
    private static readonly string[] LostStateSymptoms =
        ["worker-later", "worker-disk", "worker-unknown", "replication-factor", "room"];

    /// <summary>Ranks the findings that precede even errors, because they make other advice wrong; else 0.</summary>
    public static int GetPrecedence(HealthFinding finding) => finding.Check switch
    {
        "second-cluster" => 2,
        "lost-state" => 1,
        _ => 0,
    };

    /// <summary>Follows a finding's likeliest causes to their end. One without a cause is its own root.</summary>
    public static HealthFinding FindRoot(HealthFinding finding, IReadOnlyList<HealthFinding> findings)
    {
        // A freeze only keeps shards from being repaired, so any other error explains their damage better.
        var likeliest = findings.Where(cause => MayExplain(cause, finding) && CoversWorkers(cause, finding))
            .OrderByDescending(GetPrecedence)
            .ThenByDescending(Findings.IsError)
            .ThenBy(cause => cause.Check == "frozen")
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

    // One worker's certificate does not explain the silence of another.
    private static bool CoversWorkers(HealthFinding cause, HealthFinding symptom) =>
        cause.Check is not ("certificate" or "client-refused") || symptom.WorkerIds.All(cause.WorkerIds.Contains);

    // These rules must form no cycle.
    private static bool MayExplain(HealthFinding cause, HealthFinding symptom) => cause.Check switch
    {
        // The finding of the check common-cause stands for this one.
        _ when cause.HasCommonCause => false,

        // Nothing explains why a driver has only one node.
        _ when symptom.Check == "node-redundancy" && !Findings.IsError(symptom) => false,

        "lost-state" when symptom.Check == "frozen" => Findings.IsError(cause),
        "lost-state" => LostStateSymptoms.Contains(symptom.Check),
        "second-cluster" when symptom.Check is "node-down" or "node-directory" => ShareNode(cause, symptom),

        // These are only warnings if the workers hold no replicas.
        "common-cause" or "worker-down" when !Findings.IsError(cause) => symptom.Check == "replication-factor",

        "frozen" or "common-cause" or "worker-down" or "worker-retired" or "worker-joining" or "worker-later"
            or "worker-disk" or "worker-hung" or "list-too-long" or "replicas-removed" =>
            MissingReplicaSymptoms.Contains(symptom.Check),
        "shards-no-majority" => symptom.Check is "shards-leaderless" or "shards-under-replicated"
            && Findings.CoversShards(cause, symptom),
        "copies-marked" => symptom.Check is "last-copy" or "shards-under-replicated",
        "certificate" or "client-refused" when cause.WorkerIds.Count > 0 => SilenceSymptoms.Contains(symptom.Check),
        "certificate" when cause.NodeIds.Count > 0 && Findings.IsError(cause) =>
            MissingNodeSymptoms.Contains(symptom.Check),
        "second-cluster" or "node-down" or "node-directory" => MissingNodeSymptoms.Contains(symptom.Check),
        "leader" => symptom.Check == "node-waiting",
        "node-waiting" => symptom.Check == "node-redundancy",
        "node-overloaded" or "disk-slow" => IsSymptomOfSlowNode(cause, symptom),
        _ => false,
    };

    private static bool IsSymptomOfSlowNode(HealthFinding slowNode, HealthFinding symptom) => symptom.Check switch
    {
        "no-answer" or "leader" => true,
        "node-down" or "node-waiting" or "lag" => ShareNode(slowNode, symptom),
        _ => false,
    };

    private static bool ShareNode(HealthFinding first, HealthFinding second) =>
        first.NodeIds.Intersect(second.NodeIds).Any();
}
