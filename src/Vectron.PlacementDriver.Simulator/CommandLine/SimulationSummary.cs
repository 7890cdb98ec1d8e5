using System.Globalization;
using System.Text.Json;
using Vectron.PlacementDriver.Simulator.Simulation;

namespace Vectron.PlacementDriver.Simulator.CommandLine;

/// <summary>Prints the results of a simulation.</summary>
internal static class SimulationSummary
{
    /// <summary>Prints a report on standard output.</summary>
    public static void Print(SimulationReport report, bool json)
    {
        if (json)
        {
            SummaryWriter.PrintJson(writer => Write(writer, report));
            return;
        }

        SummaryWriter.PrintFigures(Figures(report), "0.###", report.Counters.Errors.Select(
            error => ($"failed {error.Method}: {error.Status}", error.Count.ToString(CultureInfo.InvariantCulture))));
        SummaryWriter.PrintBreaches(report.Breaches);
        SummaryWriter.PrintResult(report.Missed, "every shard has a leader, no wrong answer, no broken contract");
    }

    private static IEnumerable<(string Name, double? Value)> Figures(SimulationReport report) =>
    [
        ("workers", report.Counters.Registered),
        ("collections", report.Counters.Collections),
        ("shards", report.Shards),
        ("shards_with_leader", report.ShardsWithLeader),
        ("all_led_after_s", report.TimeToAllLeaders?.TotalSeconds),
        ("replicas_per_worker_min", report.Spread.FewestReplicas),
        ("replicas_per_worker_max", report.Spread.MaxReplicas),
        ("worker_sets_per_collection_min", report.Spread.FewestSets),
        ("lookups", report.Counters.Lookups),
        ("lookups_wrong", report.Counters.Wrong),
        ("lookup_p50_ms", report.Counters.LookupLatency.Percentile(0.5).TotalMilliseconds),
        ("lookup_p99_ms", report.Counters.LookupLatency.Percentile(0.99).TotalMilliseconds),
        ("heartbeats", report.Counters.Beats),
        ("heartbeats_refused", report.Tally.RefusedHeartbeats),
        ("heartbeat_p50_ms", report.Counters.HeartbeatLatency.Percentile(0.5).TotalMilliseconds),
        ("heartbeat_p99_ms", report.Counters.HeartbeatLatency.Percentile(0.99).TotalMilliseconds),
        ("answers_dropped", report.Tally.DroppedAnswers),
        ("replicas_founded", report.Tally.Bootstrapped),
        ("replicas_joined", report.Tally.Joined),
        ("replicas_restarted", report.Tally.Restarted),
        ("replicas_deleted", report.Tally.Deleted),
        ("failed_changes", report.Tally.FailedChanges),
        ("retries", report.Counters.Retries),
        ("broken_contracts", report.Breaches.Length),
    ];

    private static void Write(Utf8JsonWriter json, SimulationReport report)
    {
        json.WriteBoolean("passed", report.Missed.IsEmpty);
        SummaryWriter.WriteFigures(json, Figures(report));
        SummaryWriter.WriteCalls(json, "errors", report.Counters.Errors);
        SummaryWriter.WriteSentences(json, "missed", report.Missed);
        SummaryWriter.WriteBreaches(json, report.Breaches);
    }
}
