using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.StateMachine.Freezing;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Scheduling;

public sealed class FreezeMonitorTests
{
    private readonly FakeTimeProvider time = new();
    private readonly RecordingLogger<FreezeMonitor> log = new();
    private readonly InMemoryReplicationHost replication;

    public FreezeMonitorTests()
    {
        replication = new InMemoryReplicationHost(time);
        replication.Apply(new InitializeCluster(new ClusterIdentity(1, new string('5', 32)), ClusterSettings.Default));
    }

    [Fact]
    public void GetNextCommand_OnAFollowerOfAFrozenCluster_LogsOnceAMinuteAndWhenTheFreezeEnds()
    {
        replication.UpdateStatus(status => status with { Role = RaftRole.Follower });
        var monitor = new FreezeMonitor(replication, time, log);
        monitor.GetNextCommand().Should().BeNull();
        log.Lines.Should().BeEmpty();

        replication.Apply(new DeclareRestore("tape 7"));
        PollFor(monitor, TimeSpan.FromSeconds(150));

        log.Lines.Should().HaveCount(3, "the monitor logs immediately and then once a minute")
            .And.OnlyContain(line => line.Level == LogLevel.Error && line.Message.Contains("tape 7", StringComparison.Ordinal));
        log.Lines.Clear();
        replication.Apply(new LeaveFreeze(Force: false)).IsAccepted.Should().BeTrue();
        PollFor(monitor, TimeSpan.FromSeconds(150));

        log.Lines.Should().Equal((LogLevel.Information, "The cluster is no longer frozen"));
    }

    [Fact]
    public void GetNextCommand_BeforeTheNodeHasAppliedItsLog_DoesNotLogAPossiblyOutdatedFreeze()
    {
        replication.Apply(new DeclareRestore("tape 7"));
        var monitor = new FreezeMonitor(replication, time, log);

        replication.UpdateStatus(status => status with { WaitingFor = "a leader" });
        PollFor(monitor, TimeSpan.FromSeconds(3));
        replication.UpdateStatus(status => status with { WaitingFor = "", CommitIndex = status.AppliedIndex + 1 });
        PollFor(monitor, TimeSpan.FromSeconds(3));

        log.Lines.Should().BeEmpty();
        replication.UpdateStatus(status => status with { CommitIndex = status.AppliedIndex });
        PollFor(monitor, TimeSpan.FromSeconds(3));
        log.Lines.Should().ContainSingle(line => line.Message.Contains("tape 7", StringComparison.Ordinal));
    }

    private void PollFor(FreezeMonitor monitor, TimeSpan duration)
    {
        for (var elapsed = TimeSpan.Zero; elapsed < duration; elapsed += TimeSpan.FromSeconds(1))
        {
            monitor.GetNextCommand().Should().BeNull("the monitor only writes log messages; it never proposes a command");
            time.Advance(TimeSpan.FromSeconds(1));
        }
    }
}
