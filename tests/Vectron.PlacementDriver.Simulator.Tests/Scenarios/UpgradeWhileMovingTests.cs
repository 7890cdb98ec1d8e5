using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Copies;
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

    [Theory]
    [InlineData(90, false)]
    [InlineData(130, false)]
    [InlineData(170, true)]
    public void Play_OperatorConfirmsCopiesAfterTheUpgrade_DrainFinishes(int upgradeAtSeconds, bool hasUnprovenCopies)
    {
        var (state, hasSeenDoubt) = (PlacementSnapshot.Empty, false);

        var report = VirtualScenario.Play(
            ScenarioFile.Parse(Scenario, "upgrade"), (_, latest) => Observe(latest), FeatureLevels.MarkedCopies, TimeSpan.FromSeconds(upgradeAtSeconds));

        report.MissedGoals.Should().BeEmpty("{0}", ScenarioReportFormatter.FormatDiagnostics(report));
        hasSeenDoubt.Should().Be(hasUnprovenCopies, "worker 3 has restarted, so the copies that moves have added to its shards lose their proofs");
        state.History.Entries.Any(entry => entry.Text.ToString().Contains("confirmed", StringComparison.Ordinal)).Should().Be(hasUnprovenCopies);

        void Observe(PlacementSnapshot latest) =>
            (state, hasSeenDoubt) = (latest, hasSeenDoubt || latest.Shards.Values.Any(shard => shard.CopyRecords?.Any(record => record.Reason == CopyReason.Doubt) == true));
    }
}
