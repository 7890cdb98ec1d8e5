using Vectron.PlacementDriver.Server.Defences.Memory;

namespace Vectron.PlacementDriver.Server.Tests.Memory;

public sealed class ThrashingDetectorTests
{
    private readonly ThrashingDetector detector = new();

    [Theory]
    [InlineData(1, 0.95, 4, true)]
    [InlineData(3, 2.95, 1, true)] // One collection of a large heap outlasts the interval.
    [InlineData(1, 0.5, 4, false)]
    [InlineData(1, 0.95, 0, false)]
    public void Thrashing_NeedsManyCollectionsAndAlmostNoOtherWork(
        double seconds, double pausedSeconds, int collections, bool expected)
    {
        AddSamples(3, seconds: 1, pausedSeconds: 0, collections: 0);

        AddSamples(10, seconds, pausedSeconds, collections);

        detector.IsThrashing.Should().Be(expected);
    }

    [Theory]
    [InlineData(25)]
    [InlineData(3_600)]
    [InlineData(1)]
    public void SuspensionsDuringCollections_OfABusyNode_AreNotThrashing(double measuredSeconds)
    {
        for (var suspension = 0; suspension < 20; suspension++)
        {
            AddSamples(1, seconds: 1, pausedSeconds: 0.4, collections: 6);
            AddSamples(1, measuredSeconds, pausedSeconds: Math.Max(25, measuredSeconds), collections: 6);

            detector.IsThrashing.Should().BeFalse();
        }
    }

    private void AddSamples(int count, double seconds, double pausedSeconds, int collections)
    {
        for (var i = 0; i < count; i++)
        {
            detector.AddSample(TimeSpan.FromSeconds(seconds), TimeSpan.FromSeconds(pausedSeconds), collections);
        }
    }
}
