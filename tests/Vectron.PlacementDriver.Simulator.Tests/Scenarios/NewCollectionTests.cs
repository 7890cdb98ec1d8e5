using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>A client uses a collection as soon as it has created it. Each worker learns of it at another moment.</summary>
public sealed class NewCollectionTests
{
    [Fact]
    public void Play_WriteFollowsEachCreation_NoneFails()
    {
        var report = VirtualScenario.Play(new Scenario
        {
            Workers = 3,
            Collections = 0,
            FullSnapshots = false,
            Steps = [.. Enumerable.Range(0, 5).Select(number => new ScenarioStep { At = TimeSpan.FromSeconds(11 * number), Do = StepKind.Create, Collection = $"c{number}" })],
        });

        report.MissedGoals.Should().BeEmpty("{0}", ScenarioReportFormatter.FormatDiagnostics(report));
        report.FirstWrites.GetCount(RequestOutcome.Served).Should().Be(5);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(2, 0)]
    [InlineData(4, 1)]
    [Trait("Category", "Long")]
    public void Play_CollectionIsDeletedAndCreatedAgain_NoSearchFindsDeletedVectors(int seconds, int searchOnlyCount)
    {
        var report = VirtualScenario.Play(new Scenario
        {
            Workers = 3,
            SearchOnly = searchOnlyCount,
            FullSnapshots = false,
            Vectors = 5,
            Steps =
            [
                new() { At = TimeSpan.FromSeconds(seconds), Do = StepKind.Delete, Collection = "docs-1" },
                new() { At = TimeSpan.FromSeconds(seconds + 1), Do = StepKind.Create, Collection = "docs-1" },
            ],
        });

        report.MissedGoals.Should().BeEmpty("{0}", ScenarioReportFormatter.FormatDiagnostics(report));
        report.FirstWrites.GetCount(RequestOutcome.Served).Should().Be(1);
        report.FanOutSearches.GetCount(RequestOutcome.DeletedVectors).Should().Be(0);
        report.FanOutSearches.GetCount(RequestOutcome.Served).Should().BeGreaterThan(20);
    }

    [Fact]
    public void Play_WithoutTheWait_ShowsBothFaults()
    {
        var scenario = new Scenario
        {
            Workers = 3,
            FullSnapshots = false,
            Vectors = 5,
            Steps =
            [
                new() { At = TimeSpan.Zero, Do = StepKind.Delete, Collection = "docs-1" },
                new() { At = TimeSpan.FromSeconds(1), Do = StepKind.Create, Collection = "docs-1" },
            ],
        };

        var report = VirtualScenario.Play(scenario, firstRoutesWait: TimeSpan.Zero);

        report.FirstWrites.FailedCount.Should().Be(1);
        report.FanOutSearches.GetCount(RequestOutcome.DeletedVectors).Should().BePositive();
    }
}
