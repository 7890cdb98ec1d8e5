using System.Text.Json;
using Spectre.Console;
using Vectron.PlacementDriver.Shared;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.CommandLine;

/// <summary>Prints the result of a scenario.</summary>
internal static class ScenarioSummary
{
    /// <summary>Prints a report on standard output.</summary>
    public static void Print(ScenarioReport report, bool json)
    {
        if (json)
        {
            SummaryWriter.PrintJson(writer => Write(writer, report));
            return;
        }

        SummaryWriter.PrintFigures(Figures(report), "0.#");
        foreach (var problem in report.Problems)
        {
            Terminal.Results.MarkupLineInterpolated($"[red]invalid instruction:[/] {problem}");
        }

        SummaryWriter.PrintBreaches(report.Breaches);
        SummaryWriter.PrintResult(report.Missed, "every shard is fully replicated, replicas are balanced, no needed data was deleted");
    }

    /// <summary>The report's figures by name. A value is null if the event never happened.</summary>
    private static (string Name, double? Value)[] Figures(ScenarioReport report) =>
    [
        ("seconds", report.Duration.TotalSeconds),
        ("healed_after_s", report.TimeToHeal?.TotalSeconds),
        ("shards", report.Shards),
        ("replicas_made_anew", report.Moves),
        ("least_possible", report.LeastMoves),
        ("needed_data_deleted", report.Tally.UnsafeDeletions),
        ("double_bootstraps", report.Tally.DoubleBootstraps),
        ("members_removed", report.Tally.Removed),
        ("failed_changes", report.Tally.FailedChanges),
        ("heartbeats_refused", report.Tally.RefusedHeartbeats),
        ("wrong_answers", report.Requests.Of(RequestOutcome.WrongAnswer)),
        ("requests_served", report.Requests.Of(RequestOutcome.Served)),
        ("requests_refused_for_a_stale_epoch", report.Requests.Of(RequestOutcome.StaleEpoch)),
        ("requests_without_a_leader", report.Requests.Of(RequestOutcome.NoLeader)),
        ("requests_to_a_worker_without_the_shard", report.Requests.Of(RequestOutcome.NotHere)),
        ("requests_to_nobody", report.Requests.Unreachable),
        ("searches_served", report.Searches.Of(RequestOutcome.Served)),
        ("searches_failed_or_incomplete", report.Searches.Failed),
        ("fan_out_searches_served", report.FanOuts.Of(RequestOutcome.Served)),
        ("fan_out_searches_failed_or_incomplete", report.FanOuts.Failed),
    ];

    private static void Write(Utf8JsonWriter json, ScenarioReport report)
    {
        json.WriteBoolean("passed", report.Missed.IsEmpty);
        json.WriteNumber("seed", report.Scenario.Seed);
        SummaryWriter.WriteFigures(json, Figures(report));
        SummaryWriter.WriteSentences(json, "missed", report.Missed);
        SummaryWriter.WriteSentences(json, "wrong_orders", report.Problems);
        SummaryWriter.WriteBreaches(json, report.Breaches);
    }
}
