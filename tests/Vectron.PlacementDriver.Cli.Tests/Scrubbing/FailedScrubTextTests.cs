using Vectron.PlacementDriver.Cli.Tests.Fixtures;

namespace Vectron.PlacementDriver.Cli.Tests.Scrubbing;

public sealed class FailedScrubTextTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Scrub_OfAStoppedWorker_NamesTheCauseInPlainWords()
    {
        await using var fixture = await LiveWorkersFixture.StartInProcessAsync();
        fixture.Docs.Write(20);
        await fixture.Workers[2].StopSilentlyAsync();

        var run = await fixture.RunAsync("scrub", "docs", "--rate", "100000");

        run.ToString().Should().Contain("nothing is listening there").And.NotContainAny("Exception", "gRPC call");
    }
}
