using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>Formats a scenario's report for test output and failure messages.</summary>
internal static class ScenarioText
{
    public static void Write(ScenarioReport report, Action<string> writeLine)
    {
        writeLine($"{report.Scenario.About} Seed {report.Scenario.Seed}, {report.Shards} shards.");
        writeLine($"simulated {report.Duration:hh\\:mm\\:ss}, healed {report.TimeToHeal?.ToString("hh\\:mm\\:ss") ?? "never"} after the last step");
        writeLine($"new replicas {report.Moves}, least possible {report.LeastMoves}; "
            + $"failed changes {report.Tally.FailedChanges}, heartbeats refused {report.Tally.RefusedHeartbeats}");
        writeLine($"requests {report.Requests.Of(RequestOutcome.Served)}, refused for a stale epoch "
            + $"{report.Requests.Of(RequestOutcome.StaleEpoch)}, without leader {report.Requests.Of(RequestOutcome.NoLeader)}, "
            + $"not here {report.Requests.Of(RequestOutcome.NotHere)}, unreachable {report.Requests.Unreachable}");
        writeLine($"searches {Figures(report.Searches)}; fan-out searches {Figures(report.FanOuts)}");
    }

    public static string Explain(ScenarioReport report) => string.Join(
        '\n',
        [
            .. report.Problems.Take(10),
            .. report.Breaches.Take(10).Select(breach => $"{breach.Check}: {breach.Detail} ({breach.Where})"),
            "Narration:",
            .. report.Narration.TakeLast(20),
            "Replay:",
            ScenarioFile.Write(report.Scenario),
        ]);

    private static string Figures(RequestTally tally)
    {
        var incomplete = tally.Of(RequestOutcome.Incomplete) + tally.Of(RequestOutcome.Behind);
        return $"{tally.Of(RequestOutcome.Served)}, incomplete {incomplete}, failed {tally.Failed - incomplete}";
    }
}
