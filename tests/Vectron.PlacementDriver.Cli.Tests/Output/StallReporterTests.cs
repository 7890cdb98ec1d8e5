using Vectron.PlacementDriver.Cli.Commands;

namespace Vectron.PlacementDriver.Cli.Tests.Output;

public sealed class StallReporterTests
{
    [Fact]
    public async Task UpdateAsync_WithoutProgress_ReturnsEachNewReasonOnce()
    {
        var clock = new ManualClock();
        string[] reasons = ["worker 1 is silent"];
        var reporter = new StallReporter(_ => Task.FromResult<IEnumerable<string>>(reasons), clock);

        (await UpdateAtAsync(0, remaining: 5)).Should().BeEmpty();
        (await UpdateAtAsync(10, remaining: 4)).Should().BeEmpty("the remaining count has just decreased");
        (await UpdateAtAsync(13, remaining: 4)).Should().Equal("worker 1 is silent");
        reasons = ["worker 1 is silent", "repair starts in 4 min"];
        (await UpdateAtAsync(20, remaining: 4)).Should().BeEmpty("the reasons are fetched from the driver only twice a minute");
        (await UpdateAtAsync(43, remaining: 4)).Should().Equal("repair starts in 4 min");

        Task<string[]> UpdateAtAsync(int seconds, int remaining)
        {
            clock.Seconds = seconds;
            return reporter.UpdateAsync(remaining, CancellationToken.None);
        }
    }
}
