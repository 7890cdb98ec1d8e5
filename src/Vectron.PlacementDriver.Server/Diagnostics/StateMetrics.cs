using System.Diagnostics.Metrics;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>
/// Metrics about the node's copy of the state: workers, collections, shards and their health. All nodes report the same
/// values.
/// </summary>
internal sealed class StateMetrics
{
    private readonly IReplicationHost replication;
    private readonly HealthReportCache reports;

    public StateMetrics(IMeterFactory meters, IReplicationHost replication, HealthReportCache reports)
    {
        this.replication = replication;
        this.reports = reports;
        var meter = meters.Create(ServerMetrics.MeterName);
        CreateSizeGauges(meter);
        CreateLoadGauges(meter);
        CreateHealthGauges(meter);
    }

    private StateSummary Summary => reports.GetRecent(replication.Current).Summary;

    private HealthReport Report => reports.GetRecent(replication.Current).Report;

    private void CreateSizeGauges(Meter meter)
    {
        meter.CreateObservableGauge(
            "vectron.pd.state.revision",
            () => replication.Current.Revision,
            unit: "{change}",
            "Changes applied to the state.");
        meter.CreateObservableGauge(
            "vectron.pd.assignments_epoch",
            () => (long)replication.Current.AssignmentsEpoch,
            unit: "{change}",
            "Changes to the workers' assignments.");
        meter.CreateObservableGauge(
            "vectron.pd.feature_level",
            () => replication.Current.FeatureLevel,
            description: "The feature level that all nodes support.");
        meter.CreateObservableGauge(
            "vectron.pd.workers",
            ObserveWorkersByState,
            unit: "{worker}",
            "Workers, by state and by whether their heartbeats arrive in time.");
        meter.CreateObservableGauge(
            "vectron.pd.workers.suspect",
            () => Summary.SuspectWorkerCount,
            unit: "{worker}",
            "Workers that routes avoid because they have probably crashed.");
        meter.CreateObservableGauge(
            "vectron.pd.collections",
            () => replication.Current.Collections.Count,
            unit: "{collection}",
            "Collections.");
        meter.CreateObservableGauge(
            "vectron.pd.shards",
            () => Report.ShardCount,
            unit: "{shard}",
            "Shards of existing collections.");
        meter.CreateObservableGauge(
            "vectron.pd.shards.retiring",
            () => Summary.RetiringShardCount,
            unit: "{shard}",
            "Shards of deleted collections that workers have not dropped yet.");
        meter.CreateObservableGauge(
            "vectron.pd.replicas",
            () => Summary.ReplicaCount,
            unit: "{replica}",
            "Replicas of existing collections' shards.");
    }

    private void CreateLoadGauges(Meter meter)
    {
        meter.CreateObservableGauge(
            "vectron.pd.worker.replicas.max",
            () => Summary.MaxReplicasPerWorker,
            unit: "{replica}",
            "The highest replica count of any worker.");
        meter.CreateObservableGauge(
            "vectron.pd.worker.replicas.min",
            () => Summary.MinReplicasPerWorker,
            unit: "{replica}",
            "The lowest replica count of any serving worker.");
        meter.CreateObservableGauge(
            "vectron.pd.vectors",
            () => Summary.VectorCount,
            unit: "{vector}",
            "Vectors that the workers last reported, counted once per replica.");
        meter.CreateObservableGauge(
            "vectron.pd.queries_per_second",
            () => Summary.MilliQueriesPerSecond / 1000.0,
            description: "Queries per second, as the workers last reported.");
        meter.CreateObservableGauge(
            "vectron.pd.worker.silence.max",
            () => Summary.LongestSilenceMs / 1000.0,
            unit: "s",
            "Longest time since a worker's last heartbeat, among workers that are not marked as silent.");
    }

    private void CreateHealthGauges(Meter meter)
    {
        meter.CreateObservableGauge(
            "vectron.pd.degraded",
            () => Report.IsDegraded ? 1 : 0,
            description: "1 while the workers or shards are degraded.");
        meter.CreateObservableGauge(
            "vectron.pd.workers.health",
            ObserveWorkersByHealth,
            unit: "{worker}",
            "Workers, by status: up, joining, impaired, silent, down or retired.");
        meter.CreateObservableGauge(
            "vectron.pd.workers.impaired",
            () => Report.CountOf(WorkerHealth.Impaired),
            unit: "{worker}",
            "Workers that send heartbeats, but have hung replicas or get empty assignment lists.");
        meter.CreateObservableGauge(
            "vectron.pd.shards.without_leader",
            () => Report.LeaderlessShardCount,
            unit: "{shard}",
            "Shards whose leader is unknown or does not serve.");
        meter.CreateObservableGauge(
            "vectron.pd.shards.under_replicated",
            () => Report.UnderReplicatedShardCount,
            unit: "{shard}",
            "Shards with fewer live, complete replicas than their replication factor.");

        // Despite both names, this gauge counts the shards that have an unverified or marked copy.
        // It leaves out the shards that are moving or have never had a leader.
        meter.CreateObservableGauge(
            "vectron.pd.shards.doubtful",
            () => Report.SuspectShardCount,
            unit: "{shard}",
            "Shards with a replica that might lack vectors.");
        meter.CreateObservableGauge(
            "vectron.pd.scrub.age",
            () => Report.LongestUnscrubbedMs / 1000.0,
            unit: "s",
            "Longest time without a clean scrub, among written shards of workers without full_snapshots.");
        meter.CreateObservableGauge(
            "vectron.pd.shards.redundancy",
            ObserveShardsByHealth,
            unit: "{shard}",
            "Shards, by redundancy level: full, reduced, no_majority or none.");
    }

    private IEnumerable<Measurement<int>> ObserveWorkersByState()
    {
        var counts = Summary.WorkerCounts;
        foreach (var state in Enum.GetValues<WorkerState>())
        {
            var stateTag = CreateTag("state", state.ToString().ToLowerInvariant());
            var healthyCount = counts.GetValueOrDefault((state, Healthy: true));
            var unhealthyCount = counts.GetValueOrDefault((state, Healthy: false));
            yield return new Measurement<int>(healthyCount, CreateTag("healthy", "true"), stateTag);
            yield return new Measurement<int>(unhealthyCount, CreateTag("healthy", "false"), stateTag);
        }
    }

    private IEnumerable<Measurement<int>> ObserveWorkersByHealth()
    {
        var report = Report;
        foreach (var health in Enum.GetValues<WorkerHealth>())
        {
            yield return new Measurement<int>(report.CountOf(health), CreateTag("status", HealthNames.Of(health)));
        }
    }

    private IEnumerable<Measurement<int>> ObserveShardsByHealth()
    {
        var report = Report;
        foreach (var health in Enum.GetValues<ShardHealth>())
        {
            var level = HealthNames.Of(health).Replace(' ', '_');
            yield return new Measurement<int>(report.CountOf(health), CreateTag("level", level));
        }
    }

    private static KeyValuePair<string, object?> CreateTag(string name, string value) => new(name, value);
}
