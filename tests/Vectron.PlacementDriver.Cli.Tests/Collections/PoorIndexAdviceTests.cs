using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Cli.Tests.Collections;

public sealed class PoorIndexAdviceTests
{
    [Theory]
    [InlineData(WorkerKind.Today, true)]
    [InlineData(WorkerKind.FullSnapshots, false)]
    [Trait("Category", "Long")]
    public async Task Scrub_NamesUpdatesAndRestarts_OnlyForAnUnchangedWorker(WorkerKind kind, bool areNamed)
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync(dimension: 8, kind: kind);
        fixture.Docs.Write(400);
        fixture.Workers[1].SetIndexedPercent(40);

        var run = await fixture.RunAsync("scrub", "docs", "--rate", "100000");

        run.Output.Should().Contain("VECTRON_SEGMENT_SEARCH_MAX_FANOUT=0");
        run.Output.Contains("updates and restarts", StringComparison.Ordinal).Should().Be(areNamed);
    }
}
