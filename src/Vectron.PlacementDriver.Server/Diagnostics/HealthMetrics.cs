using System.Diagnostics.Metrics;
using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Health.Nodes;
using Vectron.PlacementDriver.Health.Verdicts;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Defences.Memory;
using Vectron.PlacementDriver.Server.Rpc.Cluster;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>
/// The cluster's verdict and findings as this node sees them. Every series but those of collections is always
/// exported, so that a repaired violation drops to 0 instead of going stale.
/// </summary>
internal sealed class HealthMetrics
{
    /// <summary>The name of the gauge that names the collections in alerts.</summary>
    public const string AffectedCollectionsName = "vectron.pd.affected.collection";

    private const int MaxCollections = 10;

    private static readonly string[] ChecksWithAlerts =
        [Checks.ShardsNoMajority.Name, Checks.ShardsLeaderless.Name, Checks.ShardsUnderReplicated.Name];

    private static readonly string[] Verdicts = [ClusterVerdict.Healthy, ClusterVerdict.Degraded, ClusterVerdict.Unavailable];
    private static readonly string[] Severities = [Findings.WarningSeverity, Findings.ErrorSeverity];

    private readonly IReplicationHost replication;
    private readonly HealthReportCache reports;
    private readonly MemberMonitor members;

    public HealthMetrics(IMeterFactory meters, IReplicationHost replication, HealthReportCache reports, MemberMonitor members)
    {
        this.replication = replication;
        this.reports = reports;
        this.members = members;
        var meter = meters.Create(ServerMetrics.MeterName);
        meter.CreateObservableGauge(
            "vectron.pd.health",
            ObserveVerdict,
            description: "1 for the cluster's health as this node sees it, "
                + "by status: healthy, degraded or unavailable.");
        meter.CreateObservableGauge(
            "vectron.pd.violations",
            ObserveViolations,
            unit: "{violation}",
            "Shards, workers or nodes that fail a health check, by check and severity.");
        meter.CreateObservableGauge(
            "vectron.pd.node.violations",
            ObserveOwnViolations,
            unit: "{violation}",
            "Findings about this node itself, by check.");
        meter.CreateObservableGauge(
            "vectron.pd.client.certificates",
            ObserveClientCertificates,
            unit: "{client}",
            "Clients whose certificates need renewal, by state: expiring or refused.");
        meter.CreateObservableGauge(
            "vectron.pd.limit.usage",
            ObserveLimits,
            description: "The share of each limit that is in use, by limit; 1 at the limit.");
        meter.CreateObservableGauge(
            "vectron.pd.zone.loss.shards",
            ObserveZoneLosses,
            unit: "{shard}",
            "Shards that would lose their majority if a zone failed now, by zone.");
        meter.CreateObservableGauge(
            AffectedCollectionsName,
            ObserveAffectedCollections,
            description: "1 for the first ten collections whose shards lack a majority, a leader or replicas, "
                + "by check and collection.");
    }

    private IEnumerable<Measurement<int>> ObserveAffectedCollections() =>
        from finding in reports.GetRecent(replication.Current).Report.Findings
        where ChecksWithAlerts.Contains(finding.CheckName)
        from name in finding.Collections.Take(MaxCollections)
        select new Measurement<int>(1, CreateTag("check", finding.CheckName), CreateTag("collection", name));

    private IEnumerable<Measurement<int>> ObserveZoneLosses() => reports.GetRecent(replication.Current).ZoneLosses
        .Select(loss => new Measurement<int>(loss.StoppedShardCount, CreateTag("zone", loss.Zone)));

    private IEnumerable<Measurement<double>> ObserveLimits()
    {
        var state = reports.GetRecent(replication.Current);
        foreach (var limit in state.Report.Limits)
        {
            yield return new Measurement<double>(limit.Share, CreateTag("limit", limit.Name));
        }

        if (MemoryUse.Find(state.Snapshot, members.Reports) is { } memory)
        {
            yield return new Measurement<double>(memory.Share, CreateTag("limit", MemoryUse.LimitName));
        }
    }

    private IEnumerable<Measurement<int>> ObserveClientCertificates()
    {
        var status = GetStatus();
        var expiring = ClientCertificateChecker.FindClients(status, ClientCertificateState.Expiring);
        var refused = ClientCertificateChecker.FindClients(status, ClientCertificateState.Refused);
        yield return new Measurement<int>(expiring.Length, CreateTag("state", "expiring"));
        yield return new Measurement<int>(refused.Length, CreateTag("state", "refused"));
    }

    private IEnumerable<Measurement<int>> ObserveVerdict()
    {
        var currentVerdict = GetStatus().Health.Status;
        foreach (var verdict in Verdicts)
        {
            var value = verdict == currentVerdict ? 1 : 0;
            yield return new Measurement<int>(value, CreateTag("status", verdict));
        }
    }

    private IEnumerable<Measurement<int>> ObserveViolations()
    {
        var findings = ClusterVerdict.GetFindings(GetStatus().Health);
        var findingsByKind = findings.ToLookup(finding => (finding.Check, finding.Severity));
        foreach (var check in HealthReport.CheckNames.Concat(NodeCheckerList.CheckNames))
        {
            foreach (var severity in Severities)
            {
                var count = findingsByKind[(check, severity)].Sum(finding => finding.Count);
                yield return new Measurement<int>(count, CreateTag("check", check), CreateTag("severity", severity));
            }
        }
    }

    private IEnumerable<Measurement<int>> ObserveOwnViolations()
    {
        var status = GetStatus();
        var ownFindings = status.Health.NodeFindings.Where(finding => finding.NodeIds.Contains(status.AnsweringNodeId));
        var findingsByCheck = ownFindings.ToLookup(finding => finding.Check);
        foreach (var check in NodeCheckerList.CheckNames)
        {
            yield return new Measurement<int>(findingsByCheck[check].Count(), CreateTag("check", check));
        }
    }

    private GetClusterStatusResponse GetStatus() =>
        ClusterDescription.Of(reports.GetRecent(replication.Current), replication.Status, members.Reports);

    private static KeyValuePair<string, object?> CreateTag(string name, string value) => new(name, value);
}
