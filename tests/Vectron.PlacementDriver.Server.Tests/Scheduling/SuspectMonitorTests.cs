using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Scheduling;

public sealed class SuspectMonitorTests
{
    private static readonly RecordHeartbeat Heartbeat = new(1, WorkerLoad.None, [], [], [], []);

    private readonly FakeTimeProvider time = new();
    private InMemoryReplicationHost replication = null!;
    private SuspectMonitor monitor = null!;

    public SuspectMonitorTests() => Start();

    [Theory]
    [InlineData("unhealthy_after_ms", 30_000, 11)]
    [InlineData("unhealthy_after_ms", 60_000, 20)]
    [InlineData("suspect_after_ms", 2_000, 2)]
    [InlineData("suspect_after_ms", 45_000, 45)]
    public void Silence_CountsFromTheLastBufferedHeartbeat(string setting, long value, int expectedSeconds)
    {
        replication.Apply(new UpdateSettings([new SettingValue(setting, value)]));
        for (var i = 0; i < 60; i++)
        {
            CountSecondsUntilProposal(limit: 1).Should().BeNull("the worker sends heartbeats");
            replication.Apply(Heartbeat);
        }

        CountSecondsUntilProposal(limit: 60).Should().Be(expectedSeconds);
        replication.Current.Workers[1].IsSuspect.Should().BeTrue();
        CountSecondsUntilProposal(limit: 60).Should().BeNull("the worker is already suspect");
    }

    [Fact]
    public void Silence_BeforeThisLeaderWasElected_DoesNotCount()
    {
        CountSecondsUntilProposal(limit: 10).Should().BeNull();

        replication.UpdateStatus(status => status with { Term = status.Term + 1 });
        monitor.GetNextCommand().Should().BeNull();

        CountSecondsUntilProposal(limit: 60).Should().Be(11);
    }

    private void Start()
    {
        replication = new InMemoryReplicationHost(time);
        monitor = new SuspectMonitor(replication, time);
        replication.Apply(new RegisterWorker("w:1", "w:2", [], new(0, 0, 0), new("", "", ""), ""));
        replication.Apply(Heartbeat);
        monitor.GetNextCommand().Should().BeNull();
    }

    private int? CountSecondsUntilProposal(int limit)
    {
        for (var seconds = 1; seconds <= limit; seconds++)
        {
            time.Advance(TimeSpan.FromSeconds(1));
            if (monitor.GetNextCommand() is { } command)
            {
                replication.Apply(command);
                return seconds;
            }
        }

        return null;
    }
}
