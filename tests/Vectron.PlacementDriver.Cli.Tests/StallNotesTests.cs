using Vectron.PlacementDriver.Cli.Commands;

namespace Vectron.PlacementDriver.Cli.Tests;

public sealed class StallNotesTests
{
    [Fact]
    public async Task UpdateAsync_WithoutProgress_ReturnsEachNewReasonOnce()
    {
        var clock = new ManualClock();
        string[] reasons = ["worker 1 is silent"];
        var notes = new StallNotes(_ => Task.FromResult<IEnumerable<string>>(reasons), clock);

        (await AtAsync(0, left: 5)).Should().BeEmpty();
        (await AtAsync(10, left: 4)).Should().BeEmpty("the drain makes progress");
        (await AtAsync(13, left: 4)).Should().Equal("worker 1 is silent");
        reasons = ["worker 1 is silent", "repair starts in 4 min"];
        (await AtAsync(20, left: 4)).Should().BeEmpty("the driver is asked only twice a minute");
        (await AtAsync(43, left: 4)).Should().Equal("repair starts in 4 min");

        Task<string[]> AtAsync(int seconds, int left)
        {
            clock.Seconds = seconds;
            return notes.UpdateAsync(left, CancellationToken.None);
        }
    }

    private sealed class ManualClock : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }
}
