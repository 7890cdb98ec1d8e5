using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Health.Verdicts;

/// <summary>
/// Combines the findings about nodes, workers and shards into the cluster's health. The server does this for every view.
/// </summary>
public static class ClusterVerdict
{
    /// <summary>There are no findings, or only risks.</summary>
    public const string Healthy = "healthy";

    /// <summary>The driver serves, but something is broken or missing.</summary>
    public const string Degraded = "degraded";

    /// <summary>The answering node cannot serve, so its state may be outdated.</summary>
    public const string Unavailable = "unavailable";

    /// <summary>
    /// What people are shown instead of <see cref="Degraded"/> if <see cref="ServesNoShard"/>. It is never a status,
    /// because scripts know only the three above.
    /// </summary>
    public const string Outage = "outage: no shard is served";

    /// <summary>Adds the node findings and the verdict to the health in a response.</summary>
    /// <param name="status">The response. It already has the findings about workers and shards.</param>
    /// <param name="addressFindings">The findings of <see cref="AddressCheckers.CheckWorkers"/>.</param>
    /// <param name="isServing">Whether the answering node serves.</param>
    public static void Complete(GetClusterStatusResponse status, IEnumerable<HealthFinding> addressFindings, bool isServing)
    {
        var health = status.Health;
        health.NodeFindings.AddRange(NodeCheckerList.Run(status).Concat(addressFindings));

        var isDegraded = GetFindings(health).Any(finding => finding.Degrades);
        health.Status = isDegraded ? Degraded : Healthy;

        var hasLeader = status.LeaderNodeId != 0;
        if (!isServing || !hasLeader)
        {
            MarkUnavailable(health);
        }
    }

    /// <summary>
    /// Marks the cluster as unavailable. Also replaces each finding's outlook (what the driver will do about the
    /// problem), because no move starts without a leader.
    /// </summary>
    public static void MarkUnavailable(ClusterHealth health)
    {
        health.Status = Unavailable;
        foreach (var finding in health.Findings.Where(finding => finding.Outlook.Length > 0))
        {
            finding.Outlook = "Nothing is repaired or moved while the driver is unavailable.";
            finding.Summary?.Progress = finding.Outlook;
        }
    }

    /// <summary>Whether the driver serves and has shards, but none of them has a live replica.</summary>
    public static bool ServesNoShard(ClusterHealth health)
    {
        if (health.Status != Degraded)
        {
            return false;
        }

        // Each entry of Shards counts the shards that have one status.
        var statusesInUse = health.Shards.Where(entry => entry.Count > 0).Select(entry => entry.Status).ToArray();
        return statusesInUse is [StatusWords.ShardNone];
    }

    /// <summary>Whether a finding is only a risk, and one that fails no client's call.</summary>
    public static bool IsHarmlessRisk(HealthFinding finding) =>
        !Findings.IsError(finding) && !finding.Degrades && finding.GetDefinition().Impact == ClientImpact.Harmless;

    /// <summary>
    /// All findings, worst first, except that each follows its <see cref="Causes"/>. Among equally bad findings, those
    /// about nodes come first, and those about advertised addresses come last.
    /// </summary>
    public static IEnumerable<HealthFinding> GetFindings(ClusterHealth health) => Causes.MoveAheadOfSymptoms(
    [
        .. health.NodeFindings.Concat(health.Findings)
            .OrderByDescending(finding => finding.GetDefinition().Precedence)
            .ThenByDescending(Findings.IsError)
            .ThenByDescending(finding => finding.Degrades)
            .ThenBy(IsHarmlessRisk)
            .ThenByDescending(finding => IsUrgentShardOutage(finding, health))
            .ThenBy(IsAboutAdvertisedAddress),
    ]);

    private static bool IsUrgentShardOutage(HealthFinding finding, ClusterHealth health)
    {
        if (health.Status == Unavailable)
        {
            // The findings about shards may be outdated, and the nodes must be fixed first.
            return false;
        }

        return finding.GetDefinition().IsUrgent;
    }

    private static bool IsAboutAdvertisedAddress(HealthFinding finding) => finding.Is(Checks.Advertised);
}
