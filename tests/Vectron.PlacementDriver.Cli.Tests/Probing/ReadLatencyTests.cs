using System.Globalization;
using Vectron.PlacementDriver.Cli.Probing;

namespace Vectron.PlacementDriver.Cli.Tests.Probing;

public sealed class ReadLatencyTests
{
    // The milliseconds of the reads of workers 1, 2 and so on.
    [Theory]
    [InlineData("1 2 1 | 205 1 410 | 2 1 1", "2")]
    [InlineData("1 2 1 | 205 1 410 | 2 620 205", "2 3")]
    [InlineData("300 300 | 1 1", "1")]
    [InlineData("1 2 1 | 1 1900 1 | 2 1 1", "")]
    [InlineData("1 1 1 | 60 90 70 | 1 1 1", "")]
    [InlineData("150 200 9 | 400 300 20 | 90 250 100", "")]
    [InlineData("900 900 900", "")]
    public void Worker_IsSlow_OnlyRepeatedlyAndBesideFastOnes(string times, string slowIds)
    {
        var durations = times.Split(" | ").Index().ToDictionary(
            worker => (ulong)worker.Index + 1, worker => Array.ConvertAll(worker.Item.Split(' '), ParseTime));

        string.Join(' ', ReadLatency.FindSlowWorkers(durations).Order()).Should().Be(slowIds);
    }

    private static TimeSpan ParseTime(string text) =>
        TimeSpan.FromMilliseconds(int.Parse(text, CultureInfo.InvariantCulture));
}
