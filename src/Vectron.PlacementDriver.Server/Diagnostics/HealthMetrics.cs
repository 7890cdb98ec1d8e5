using System.Diagnostics.Metrics;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Health;
using Vectron.PlacementDriver.Server.Rpc.Cluster;
using Vectron.PlacementDriver.Shared.Health;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>
/// The cluster's verdict and findings as this node sees them. Every series is always exported, so that a repaired
/// violation drops to 0 instead of going stale.
/// </summary>
internal sealed class HealthMetrics
{
    private static readonly string[] Verdicts = [ClusterVerdict.Healthy, ClusterVerdict.Degraded, ClusterVerdict.Unavailable];
    private static readonly string[] Severities = [Findings.WarningSeverity, Findings.ErrorSeverity];

    private readonly Func<GetClusterStatusResponse> getStatus;

    public HealthMetrics(IMeterFactory meters, IReplicationHost replication, HealthReportCache reports, MemberMonitor members)
    {
        getStatus = () => ClusterDescription.Of(reports.GetRecent(replication.Current), replication.Status, members.Reports);
        var meter = meters.Create(ServerMetrics.MeterName);
        meter.CreateObservableGauge(
            "vectron.pd.health", ObserveVerdict, description: "1 for the cluster's health as this node sees it, by status: healthy, degraded or unavailable.");
        meter.CreateObservableGauge("vectron.pd.violations", ObserveViolations, "{violation}", "Shards, workers or nodes that fail a health check, by check and severity.");
        meter.CreateObservableGauge("vectron.pd.node.violations", ObserveOwnViolations, "{violation}", "Findings about this node itself, by check.");
    }

    private IEnumerable<Measurement<int>> ObserveVerdict()
    {
        var current = getStatus().Health.Status;
        return Verdicts.Select(verdict => new Measurement<int>(verdict == current ? 1 : 0, CreateTag("status", verdict)));
    }

    private IEnumerable<Measurement<int>> ObserveViolations()
    {
        var counts = ClusterVerdict.GetFindings(getStatus().Health).ToLookup(finding => (finding.Check, finding.Severity), finding => finding.Count);
        return from check in HealthReport.CheckNames.Concat(NodeCheckerList.CheckNames)
               from severity in Severities
               select new Measurement<int>(
                   counts[(check, severity)].Sum(), CreateTag("check", check), CreateTag("severity", severity));
    }

    private IEnumerable<Measurement<int>> ObserveOwnViolations()
    {
        var status = getStatus();
        var findings = status.Health.NodeFindings.Where(finding => finding.NodeIds.Contains(status.AnsweringNodeId)).ToLookup(finding => finding.Check);
        return NodeCheckerList.CheckNames.Select(check => new Measurement<int>(findings[check].Count(), CreateTag("check", check)));
    }

    private static KeyValuePair<string, object?> CreateTag(string name, string value) => new(name, value);
}
