using System.Diagnostics.Metrics;
using System.Globalization;
using Grpc.Core;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Hosting;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>Metrics about the node's calls and its role in the cluster.</summary>
internal sealed class ServerMetrics
{
    /// <summary>The meter's name.</summary>
    public const string MeterName = "Vectron.PlacementDriver";

    private static readonly string[] StatusNames = Enum.GetNames<StatusCode>();

    private readonly IReplicationHost replication;
    private readonly Histogram<double> callDuration;

    public ServerMetrics(IMeterFactory meters, IReplicationHost replication, CallGate gate)
    {
        this.replication = replication;
        var meter = meters.Create(MeterName);
        callDuration = meter.CreateHistogram(
            "vectron.pd.rpc.duration",
            "s",
            "Duration of calls to the placement service, by method and status.",
            advice: new InstrumentAdvice<double>
            {
                HistogramBucketBoundaries = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30],
            });
        meter.CreateObservableGauge(
            "vectron.pd.rpc.in_flight",
            () => gate.InFlightCount,
            unit: "{call}",
            "Calls being served.");
        meter.CreateObservableGauge(
            "vectron.pd.build.info",
            ObserveBuildInfo,
            description: "Always 1. The labels give the program version and the node id.");
        meter.CreateObservableGauge(
            "vectron.pd.role",
            ObserveRoles,
            description: "1 for the current role of this node, 0 for the other roles.");
        CreateStatusGauge(
            meter,
            "vectron.pd.serving",
            "1 when this node knows a leader and is serving, else 0.",
            status => IsServing(status) ? 1 : 0);
        CreateStatusGauge(meter, "vectron.pd.raft.term", "Raft term.", status => status.Term);
        CreateStatusGauge(
            meter,
            "vectron.pd.raft.last_index",
            "Index of the last entry in the log.",
            status => status.LastIndex);
        CreateStatusGauge(
            meter,
            "vectron.pd.raft.commit_index",
            "Index of the last entry known to be committed.",
            status => status.CommitIndex);
        CreateStatusGauge(
            meter,
            "vectron.pd.raft.applied_index",
            "Index of the last entry applied to the state.",
            status => status.AppliedIndex);
        CreateStatusGauge(
            meter,
            "vectron.pd.raft.apply_lag",
            "Committed entries that have not been applied yet.",
            status => Math.Max(0, status.CommitIndex - status.AppliedIndex));
        CreateStatusGauge(
            meter,
            "vectron.pd.leader_node_id",
            "Node id of the leader known to this node, 0 for none.",
            status => (long)status.LeaderNodeId);
    }

    /// <summary>Records the duration and status of a completed call.</summary>
    public void RecordCall(string method, StatusCode status, TimeSpan elapsed) => callDuration.Record(
        elapsed.TotalSeconds, CreateTag("method", method), CreateTag("status", StatusNames[(int)status]));

    private static bool IsServing(RaftNodeStatus status) => status.WaitingFor.Length == 0;

    private void CreateStatusGauge(Meter meter, string name, string description, Func<RaftNodeStatus, long> getValue) =>
        meter.CreateObservableGauge(name, () => getValue(replication.Status), description: description);

    private Measurement<int> ObserveBuildInfo()
    {
        var nodeId = replication.Status.NodeId.ToString(CultureInfo.InvariantCulture);
        return new Measurement<int>(1, CreateTag("version", ProgramVersion.Text), CreateTag("node", nodeId));
    }

    private IEnumerable<Measurement<int>> ObserveRoles()
    {
        var currentRole = replication.Status.Role;
        foreach (var role in Enum.GetValues<RaftRole>())
        {
            var value = role == currentRole ? 1 : 0;
            yield return new Measurement<int>(value, CreateTag("role", RoleName.Of(role)));
        }
    }

    private static KeyValuePair<string, object?> CreateTag(string name, string value) => new(name, value);
}
