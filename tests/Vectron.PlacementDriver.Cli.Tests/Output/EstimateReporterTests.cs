using Vectron.PlacementDriver.Cli.Commands;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Tests.Output;

public sealed class EstimateReporterTests
{
    private readonly ManualClock clock = new();
    private readonly GetProgressResponse progress = new();

    [Theory]
    [InlineData(false, 30)]
    [InlineData(true, 300)]
    public async Task UpdateAsync_ReturnsEachNewOutlookOnceItIsDue(bool hasProgressBar, int intervalSeconds)
    {
        var reporter = new EstimateReporter(_ => Task.FromResult(progress), hasProgressBar, clock);
        progress.Outlook = "first";
        (await UpdateAfterAsync(reporter, 29)).Should().BeNull();
        (await UpdateAfterAsync(reporter, 1)).Should().Be("first");

        progress.Outlook = "second";
        (await UpdateAfterAsync(reporter, intervalSeconds - 1)).Should().BeNull();
        (await UpdateAfterAsync(reporter, 1)).Should().Be("second");
        (await UpdateAfterAsync(reporter, intervalSeconds)).Should().BeNull("nothing has changed");
    }

    [Theory]
    [InlineData(600_000, "About 10 minutes left at the current pace.")]
    [InlineData(0, null)]
    [InlineData(-1, null)]
    public async Task UpdateAsync_WithoutAnOutlook_ReturnsTheTimeIfItIsKnown(long msLeft, string? expected)
    {
        progress.MsLeft = msLeft;
        var reporter = new EstimateReporter(_ => Task.FromResult(progress), hasProgressBar: false, clock);

        (await UpdateAfterAsync(reporter, 30)).Should().Be(expected);
    }

    private Task<string?> UpdateAfterAsync(EstimateReporter reporter, int seconds)
    {
        clock.Seconds += seconds;
        return reporter.UpdateAsync(CancellationToken.None);
    }
}
