using System.Globalization;
using System.Text.Json;
using Vectron.PlacementDriver.Simulator.Simulation;

namespace Vectron.PlacementDriver.Simulator.CommandLine;

/// <summary>Prints the results of a simulation.</summary>
internal static class SimulationSummary
{
    /// <summary>Prints a report on standard output.</summary>
    public static void Print(SimulationReport report, bool asJson)
    {
        if (asJson)
        {
            SummaryWriter.PrintJson(writer => WriteJson(writer, report));
            return;
        }

        SummaryWriter.PrintFigures(GetFigures(report), "0.###", GetErrorRows(report));
        SummaryWriter.PrintBreaches(report.Breaches);
        SummaryWriter.PrintResult(
            report.MissedGoals, successMessage: "every shard has a leader, no wrong lookups, no contract breaches");
    }

    private static IEnumerable<(string Name, double? Value)> GetFigures(SimulationReport report) =>
    [
        ("workers", report.Counters.RegisteredWorkers),
        ("collections", report.Counters.CreatedCollections),
        ("shards", report.Shards),
        ("shards_with_leader", report.ShardsWithLeader),
        ("all_led_after_s", report.TimeToAllLeaders?.TotalSeconds),
        ("replicas_per_worker_min", report.Spread.MinReplicas),
        ("replicas_per_worker_max", report.Spread.MaxReplicas),
        ("worker_sets_per_collection_min", report.Spread.MinDistinctReplicaSets),
        ("lookups", report.Counters.Lookups),
        ("lookups_wrong", report.Counters.WrongLookups),
        ("lookup_p50_ms", report.Counters.LookupLatency.GetPercentile(0.5).TotalMilliseconds),
        ("lookup_p99_ms", report.Counters.LookupLatency.GetPercentile(0.99).TotalMilliseconds),
        ("heartbeats", report.Counters.Heartbeats),
        ("heartbeats_refused", report.Tally.RefusedHeartbeats),
        ("heartbeat_p50_ms", report.Counters.HeartbeatLatency.GetPercentile(0.5).TotalMilliseconds),
        ("heartbeat_p99_ms", report.Counters.HeartbeatLatency.GetPercentile(0.99).TotalMilliseconds),
        ("answers_dropped", report.Tally.DroppedResponses),
        ("replicas_founded", report.Tally.Bootstrapped),
        ("replicas_joined", report.Tally.Joined),
        ("replicas_restarted", report.Tally.Restarted),
        ("replicas_deleted", report.Tally.Deleted),
        ("failed_changes", report.Tally.FailedChanges),
        ("retries", report.Counters.Retries),
        ("broken_contracts", report.Breaches.Length),
    ];

    private static IEnumerable<(string Name, string Value)> GetErrorRows(SimulationReport report)
    {
        foreach (var (method, status, count) in report.Counters.Errors)
        {
            yield return ($"failed {method}: {status}", count.ToString(CultureInfo.InvariantCulture));
        }
    }

    private static void WriteJson(Utf8JsonWriter json, SimulationReport report)
    {
        json.WriteBoolean("passed", report.MissedGoals.IsEmpty);
        SummaryWriter.WriteFigures(json, GetFigures(report));
        SummaryWriter.WriteCalls(json, "errors", report.Counters.Errors);
        SummaryWriter.WriteStringArray(json, "missed", report.MissedGoals);
        SummaryWriter.WriteBreaches(json, report.Breaches);
    }
}
