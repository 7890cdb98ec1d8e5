using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Memory;

namespace Vectron.PlacementDriver.Server.Tests.Memory;

public sealed class LackOfMemoryTests
{
    [Fact]
    public void IsCauseOf_FindsTheCauseHoweverItIsWrapped()
    {
        var wrapped = new DataDirectoryException("", new IOException("", new InsufficientMemoryException()));

        LackOfMemory.IsCauseOf(wrapped).Should().BeTrue();
        LackOfMemory.IsCauseOf(new AggregateException(new TimeoutException(), wrapped)).Should().BeTrue();
        LackOfMemory.IsCauseOf(new AggregateException(new IOException("", new FormatException()))).Should().BeFalse();
    }

    [Theory]
    [InlineData(9.5, 40, true)]
    [InlineData(5, 40, false)]
    [InlineData(10, 1, false)] // The process was suspended during one collection.
    public void IsThrashing_NeedsManyCollectionsAndAlmostNoOtherWork(double paused, int collections, bool expected) =>
        MemoryWatchdog.IsThrashing(TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(paused), collections)
            .Should().Be(expected);
}
