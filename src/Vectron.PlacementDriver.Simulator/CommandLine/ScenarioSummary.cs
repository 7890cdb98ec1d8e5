using System.Text.Json;
using Spectre.Console;
using Vectron.PlacementDriver.CommandLine;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.CommandLine;

/// <summary>Prints the result of a scenario.</summary>
internal static class ScenarioSummary
{
    /// <summary>Prints a report on standard output.</summary>
    public static void Print(ScenarioReport report, bool asJson)
    {
        if (asJson)
        {
            SummaryWriter.PrintJson(writer => WriteJson(writer, report));
            return;
        }

        SummaryWriter.PrintFigures(GetFigures(report), "0.#");
        foreach (var problem in report.InvalidInstructions)
        {
            Terminal.StandardOutput.MarkupLineInterpolated($"[red]invalid instruction:[/] {problem}");
        }

        SummaryWriter.PrintBreaches(report.Breaches);
        SummaryWriter.PrintResult(
            report.MissedGoals,
            successMessage: "every shard is fully replicated, replicas are balanced, no needed data was deleted");
    }

    /// <summary>
    /// Returns the report's figures, each with its name in the JSON output. The time to heal is null if the cluster
    /// never healed.
    /// </summary>
    private static (string Name, double? Value)[] GetFigures(ScenarioReport report) =>
    [
        ("seconds", report.Duration.TotalSeconds),
        ("healed_after_s", report.TimeToHeal?.TotalSeconds),
        ("shards", report.Shards),
        // The number of replicas that were added, and the minimum number that would have been enough.
        ("replicas_made_anew", report.Moves),
        ("least_possible", report.MinimumMoves),
        ("needed_data_deleted", report.Tally.UnsafeDeletions),
        // The number of instructions to bootstrap a group a second time or with the wrong members.
        ("double_bootstraps", report.Tally.DoubleBootstraps),
        ("members_removed", report.Tally.RemovedMembers),
        ("failed_changes", report.Tally.FailedChanges),
        ("heartbeats_refused", report.Tally.RefusedHeartbeats),
        ("wrong_answers", report.Requests.GetCount(RequestOutcome.WrongAnswer)),
        ("requests_served", report.Requests.GetCount(RequestOutcome.Served)),
        ("requests_refused_for_a_stale_epoch", report.Requests.GetCount(RequestOutcome.StaleEpoch)),
        ("requests_without_a_leader", report.Requests.GetCount(RequestOutcome.NoLeader)),
        ("requests_to_a_worker_without_the_shard", report.Requests.GetCount(RequestOutcome.NotHere)),
        // Requests that reached no worker.
        ("requests_to_nobody", report.Requests.UnreachableCount),
        ("first_writes_failed", report.FirstWrites.FailedCount),
        ("searches_served", report.Searches.GetCount(RequestOutcome.Served)),
        ("searches_failed_or_incomplete", report.Searches.FailedCount),
        ("fan_out_searches_served", report.FanOutSearches.GetCount(RequestOutcome.Served)),
        ("fan_out_searches_failed_or_incomplete", report.FanOutSearches.FailedCount),
    ];

    private static void WriteJson(Utf8JsonWriter json, ScenarioReport report)
    {
        json.WriteBoolean("passed", report.MissedGoals.IsEmpty);
        json.WriteNumber("seed", report.Scenario.Seed);
        SummaryWriter.WriteFigures(json, GetFigures(report));
        SummaryWriter.WriteStringArray(json, "missed", report.MissedGoals);
        // "wrong_orders" lists the invalid instructions that the driver gave to workers.
        SummaryWriter.WriteStringArray(json, "wrong_orders", report.InvalidInstructions);
        SummaryWriter.WriteBreaches(json, report.Breaches);
    }
}
