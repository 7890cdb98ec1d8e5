using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Scheduling;

public sealed class ServingMonitorTests
{
    private readonly FakeTimeProvider time = new();
    private readonly RecordingLogger<ServingMonitor> log = new();

    [Fact]
    public void GetNextCommand_OnANodeWithoutAMajority_WarnsAtLongIntervalsAndLogsTheRecovery()
    {
        var replication = new InMemoryReplicationHost(time);
        var monitor = new ServingMonitor(replication, time, log);

        replication.UpdateStatus(status => status with { WaitingFor = "no leader is known" });
        PollFor(monitor, TimeSpan.FromSeconds(9));
        log.Lines.Should().BeEmpty("an election may take this long");

        PollFor(monitor, TimeSpan.FromMinutes(25));
        log.Lines.Should().HaveCount(3).And.OnlyContain(line => line.Level == LogLevel.Warning
            && line.Message.EndsWith("no leader is known", StringComparison.Ordinal));

        replication.UpdateStatus(status => status with { WaitingFor = "" });
        PollFor(monitor, TimeSpan.FromMinutes(25));
        log.Lines.Should().HaveCount(4);
        log.Lines[^1].Message.Should().StartWith("This node is serving again");
    }

    private void PollFor(ServingMonitor monitor, TimeSpan duration)
    {
        for (var elapsed = TimeSpan.Zero; elapsed < duration; elapsed += TimeSpan.FromSeconds(1))
        {
            monitor.GetNextCommand().Should().BeNull("the monitor only logs and proposes no command");
            time.Advance(TimeSpan.FromSeconds(1));
        }
    }
}
