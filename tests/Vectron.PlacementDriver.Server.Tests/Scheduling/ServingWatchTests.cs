using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Scheduling;

public sealed class ServingWatchTests
{
    private readonly FakeTimeProvider time = new();
    private readonly RecordedLog<ServingWatch> log = new();

    [Fact]
    public void Next_OnANodeWithoutAMajority_LogsOnceAndThenRarely()
    {
        var replica = new InMemoryReplica(time);
        var watch = new ServingWatch(replica, time, log);

        replica.Become(status => status with { WaitingFor = "no leader is known" });
        PollFor(watch, TimeSpan.FromSeconds(9));
        log.Lines.Should().BeEmpty("an election may take this long");

        PollFor(watch, TimeSpan.FromMinutes(25));
        log.Lines.Should().HaveCount(3).And.OnlyContain(line => line.Level == LogLevel.Warning
            && line.Message.EndsWith("no leader is known", StringComparison.Ordinal));

        replica.Become(status => status with { WaitingFor = "" });
        PollFor(watch, TimeSpan.FromMinutes(25));
        log.Lines.Should().HaveCount(4);
        log.Lines[^1].Message.Should().StartWith("This node is serving again");
    }

    private void PollFor(ServingWatch watch, TimeSpan duration)
    {
        for (var elapsed = TimeSpan.Zero; elapsed < duration; elapsed += TimeSpan.FromSeconds(1))
        {
            watch.Next().Should().BeNull("the watch only logs and proposes no command");
            time.Advance(TimeSpan.FromSeconds(1));
        }
    }
}
