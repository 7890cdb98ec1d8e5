using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Defences.Memory;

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

    [Fact]
    public void Message_WhileTheHeapIsNotFull_NamesThreadsAndTheirLimits() =>
        LackOfMemory.Message.Should().ContainAll("out of threads", "pids_limit", "TasksMax", "ulimit -u");
}
