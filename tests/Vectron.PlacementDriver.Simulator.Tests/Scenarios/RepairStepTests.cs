using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>Plays the steps <c>lose_writes</c>, <c>scrub</c> and <c>repair</c> on one shard.</summary>
[Trait("Subject", "Copies")]
public sealed class RepairStepTests
{
    [Fact]
    public void Play_RepairOfOneDamagedCopy_EndsWithANewOne()
    {
        var report = Play(damaged: "3", lastStep: """ "do": "repair" """);

        report.MissedGoals.Should().BeEmpty("{0}", ScenarioReportFormatter.FormatDiagnostics(report));
        report.Tally.Returns.Should().Be(1);
        report.EventLog.Should().ContainMatch("*lacks 5 of*It is removed first*");
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Play_ScrubWithoutASpareWorker_LeavesTheCopyAndNamesTheCommand()
    {
        var report = Play(damaged: "3", lastStep: """ "do": "scrub" """);

        report.MissedGoals.Should().ContainMatch("*still has a damaged copy*");
        report.EventLog.Should().ContainMatch("*Run 'vectron-pd repair *");
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Play_RepairAfterAWrongMark_IsDeclined()
    {
        var report = Play(damaged: "2-3", lastStep: """ "do": "repair" """);

        report.EventLog.Should().ContainMatch("*That LOSES*").And.ContainMatch("*that needs --accept-loss*");
        report.Tally.RemovedMembers.Should().Be(0);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Play_RepairThatAcceptsTheLossAfterAWrongMark_LosesVectors() =>
        Play(damaged: "2-3", lastStep: """ "do": "repair", "accept_loss": true """)
            .MissedGoals.Should().ContainMatch("*has lost vectors*");

    private static ScenarioReport Play(string damaged, string lastStep)
    {
        var text = $$"""
            {
              "workers": 3, "collections": 0, "can_rejoin": true,
              "steps": [
                { "at": "0s", "do": "set", "setting": "shards_per_collection", "value": 1 },
                { "at": "0s", "do": "set", "setting": "route_grace_ms", "value": 1000 },
                { "at": "0s", "do": "create", "collection": "docs" },
                { "at": "40s", "do": "lose_writes", "workers": "{{damaged}}", "value": 5 },
                { "at": "45s", {{lastStep}} },
              ],
              "end": { "within": "3m", "quiet": "1s" },
            }
            """;
        return VirtualScenario.Play(ScenarioFile.Parse(text, "test"));
    }
}
