using Vectron.PlacementDriver.Simulator.Simulation;

namespace Vectron.PlacementDriver.Simulator.Tests.Simulation;

public sealed class LatencyHistogramTests
{
    [Fact]
    public void GetPercentile_UniformLatencies_IsAccurateToFivePercent()
    {
        var histogram = new LatencyHistogram();
        for (var ms = 1; ms <= 1000; ms++)
        {
            histogram.Record(TimeSpan.FromMilliseconds(ms));
        }

        histogram.GetPercentile(0.5).TotalMilliseconds.Should().BeInRange(500, 530);
        histogram.GetPercentile(0.99).TotalMilliseconds.Should().BeInRange(990, 1045);
        histogram.Count.Should().Be(1000);
    }

    [Fact]
    public void GetPercentile_NothingRecorded_ReturnsZero() => new LatencyHistogram().GetPercentile(0.99).Should().Be(TimeSpan.Zero);

    [Fact]
    public void Record_ExtremeLatencies_AreCounted()
    {
        var histogram = new LatencyHistogram();

        histogram.Record(TimeSpan.Zero);
        histogram.Record(TimeSpan.FromDays(30));

        histogram.Count.Should().Be(2);
    }
}
