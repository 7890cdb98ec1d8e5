using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>Upgrades a cluster from feature level 3 while a worker is drained, another restarts, and a third dies.</summary>
public sealed class UpgradeWhileMovingTests
{
    private const string Scenario = """
        {
          "workers": 6, "collections": 1,
          "steps": [
            { "at": "0s", "do": "set", "setting": "unhealthy_after_ms", "value": 12000 },
            { "at": "0s", "do": "set", "setting": "down_after_ms", "value": 25000 },
            { "at": "15s", "do": "drain", "workers": "1" },
            { "at": "20s", "do": "restart", "workers": "3", "for": "5s", "every": "40s", "times": 5 },
            { "at": "30s", "do": "driver", "fault": "leader_killed", "for": "3s", "every": "20s", "times": 6 },
            { "at": "60s", "do": "kill", "workers": "2" },
            { "at": "150s", "do": "start", "workers": "2" },
          ],
          "end": { "within": "15m", "quiet": "15s", "spread": 1000 },
        }
        """;

    [Fact]
    [Trait("Category", "Long")]
    public void Play_OperatorConfirmsCopiesAfterTheUpgrade_DrainFinishes()
    {
        PlacementSnapshot[] endStates = [Play(upgradeAtSeconds: 90), Play(upgradeAtSeconds: 130), Play(upgradeAtSeconds: 170)];

        endStates.SelectMany(state => state.History.Entries).Should().Contain(
            entry => entry.Text.ToString().Contains("confirmed"), "worker 3 has restarted, so the copies that moves added before the upgrade lose their proofs");
    }

    private static PlacementSnapshot Play(int upgradeAtSeconds)
    {
        var state = PlacementSnapshot.Empty;
        var report = VirtualScenario.Play(
            ScenarioFile.Parse(Scenario, "upgrade"), (_, latest) => state = latest, FeatureLevels.MarkedCopies, TimeSpan.FromSeconds(upgradeAtSeconds));
        report.MissedGoals.Should().BeEmpty("{0}", ScenarioReportFormatter.FormatDiagnostics(report));
        return state;
    }
}
