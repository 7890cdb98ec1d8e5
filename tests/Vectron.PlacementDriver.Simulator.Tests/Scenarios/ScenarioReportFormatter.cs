using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>Formats a scenario's report for test output and failure messages.</summary>
internal static class ScenarioReportFormatter
{
    public static void WriteSummary(ScenarioReport report, Action<string> writeLine)
    {
        writeLine($"{report.Scenario.About} Seed {report.Scenario.Seed}, {report.Shards} shards.");
        writeLine($"simulated {report.Duration:hh\\:mm\\:ss}, recovered {report.TimeToHeal?.ToString("hh\\:mm\\:ss") ?? "never"} after the last step");
        writeLine($"new replicas {report.Moves}, minimum possible {report.MinimumMoves}, "
            + $"returns {report.Tally.Returns}; "
            + $"failed changes {report.Tally.FailedChanges}, heartbeats refused {report.Tally.RefusedHeartbeats}");
        writeLine($"requests served {report.Requests.GetCount(RequestOutcome.Served)}, refused for a stale epoch "
            + $"{report.Requests.GetCount(RequestOutcome.StaleEpoch)}, without leader {report.Requests.GetCount(RequestOutcome.NoLeader)}, "
            + $"shard not on worker {report.Requests.GetCount(RequestOutcome.NotHere)}, unreachable {report.Requests.UnreachableCount}");
        writeLine($"searches {FormatSearchCounts(report.Searches)}; fan-out searches {FormatSearchCounts(report.FanOutSearches)}");
    }

    public static string FormatDiagnostics(ScenarioReport report) => string.Join(
        '\n',
        [
            .. report.InvalidInstructions.Take(10),
            .. report.Breaches.Take(10).Select(breach => $"{breach.CheckName}: {breach.Detail} ({breach.Location})"),
            "Event log:",
            .. report.EventLog.TakeLast(20),
            "Scenario file to reproduce this run:",
            ScenarioFile.Serialize(report.Scenario),
        ]);

    private static string FormatSearchCounts(RequestTally tally)
    {
        var incomplete = tally.GetCount(RequestOutcome.Incomplete)
            + tally.GetCount(RequestOutcome.Behind)
            + tally.GetCount(RequestOutcome.Installing);
        return $"served {tally.GetCount(RequestOutcome.Served)}, incomplete {incomplete}, failed {tally.FailedCount - incomplete}";
    }
}
