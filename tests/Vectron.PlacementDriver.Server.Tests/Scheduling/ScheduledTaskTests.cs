using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Server.Tests.Settings;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Peers;
using Vectron.PlacementDriver.StateMachine.Rerankers;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Scheduling;

public sealed class ScheduledTaskTests
{
    private static readonly string Incarnation = new('a', 32);

    private readonly SettableTimeProvider time = new(new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero));
    private readonly InMemoryReplicationHost replication;

    public ScheduledTaskTests() => replication = new InMemoryReplicationHost(time);

    [Fact]
    public void PeerAnnouncement_PeerRecordMissingOrOutdated_RegistersTheNode()
    {
        var options = TestSettingsReader.Read().Options;
        var announcement = new PeerAnnouncement(replication, options, new NodeIncarnation(Incarnation));
        announcement.GetNextCommand().Should().BeNull("the cluster is not initialized yet");
        replication.Apply(new InitializeCluster(new ClusterIdentity(7, new string('a', 32)), options.Seed));

        var command = announcement.GetNextCommand().Should().BeOfType<RegisterPeer>().Which;
        replication.Apply(command).IsAccepted.Should().BeTrue();

        (command.NodeId, command.GrpcAddress, command.RaftAddress).Should().Be((1, "localhost:6001", "localhost:7001"));
        announcement.GetNextCommand().Should().BeNull();
        new PeerAnnouncement(replication, TestSettingsReader.Read("-advertise-grpc-addr pd1:6001").Options, new NodeIncarnation(Incarnation))
            .GetNextCommand().Should().BeOfType<RegisterPeer>().Which.GrpcAddress.Should().Be("pd1:6001");
    }

    [Fact]
    [Trait("Category", "Long")]
    public void HeartbeatWriter_MoreWorkersThanFitInOneLogEntry_WritesAllBatchesWithoutDelay()
    {
        const int WorkerCount = 9_000;
        replication.Restore(PlacementSnapshot.Empty with { FeatureLevel = FeatureLevels.Newest, Settings = new ClusterSettings { MaxWorkers = WorkerCount } });
        var heartbeats = new List<RecordHeartbeat>();
        for (var id = 1; id <= WorkerCount; id++)
        {
            replication.Apply(new RegisterWorker($"w:{id}", $"r:{id}", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", ""), ""));
            heartbeats.Add(new RecordHeartbeat((ulong)id, WorkerLoad.None, [], [], [], []));
        }

        heartbeats.ForEach(heartbeat => replication.Apply(heartbeat));
        time.Advance(TimeSpan.FromSeconds(10));
        heartbeats.ForEach(heartbeat => replication.Apply(heartbeat));
        time.Reboot();
        var writer = new HeartbeatWriter(replication, time);

        var writtenCount = 0;
        for (var round = 0; writer.GetNextCommand() is RecordSteadyBeats batch; round++)
        {
            round.Should().BeLessThan(WorkerCount, "each batch should write at least one worker");
            writtenCount += batch.WorkerIds.Length;
            replication.Apply(batch);
        }

        writtenCount.Should().Be(WorkerCount);
    }

    [Fact]
    public void LivenessMonitor_WorkerSilentForTheTimeout_MarksTheWorkerUnhealthy()
    {
        var monitor = CreateMonitorWithOneWorker();

        AdvanceUntilCommand(monitor, TimeSpan.FromSeconds(29)).Should().BeNull();
        var command = AdvanceUntilCommand(monitor, TimeSpan.FromSeconds(2));

        replication.Apply(command!).IsAccepted.Should().BeTrue();
        replication.Current.Workers[1].Healthy.Should().BeFalse();
        AdvanceUntilCommand(monitor, TimeSpan.FromSeconds(5)).Should().BeNull("the worker is already marked unhealthy");
    }

    [Fact]
    public void LivenessMonitor_MarksAWorkerDownOnlyAfterTheFullTimeout()
    {
        var monitor = CreateMonitorWithOneWorker();
        replication.Apply(AdvanceUntilCommand(monitor, TimeSpan.FromSeconds(31))!);
        replication.UpdateStatus(status => status with { Term = 2 });

        AdvanceUntilCommand(monitor, TimeSpan.FromSeconds(599)).Should().BeNull("silence during earlier terms does not count");
        replication.Apply(AdvanceUntilCommand(monitor, TimeSpan.FromSeconds(3))!);

        replication.Current.Workers[1].IsDown.Should().BeTrue();
        var forgetCommand = AdvanceUntilCommand(monitor, TimeSpan.FromHours(24));
        replication.Apply(forgetCommand!);
        replication.Current.AbsentWorkers.Should().ContainKey(1);
    }

    [Fact]
    public void LivenessMonitor_SilentWorkerAndSilentReranker_MarksBoth()
    {
        var monitor = CreateMonitorWithOneWorker();
        replication.Apply(new RegisterReranker("r:1", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", "")));

        var commands = new List<Command?> { AdvanceUntilCommand(monitor, TimeSpan.FromSeconds(31)), AdvanceUntilCommand(monitor, TimeSpan.FromSeconds(1)) };

        commands.Should().ContainSingle(command => command is MarkWorkersUnhealthy)
            .And.ContainSingle(command => command is MarkRerankersSilent, "workers and rerankers are checked in turn");
    }

    [Fact]
    public void LivenessMonitor_InANewTerm_RestartsTheTimeout()
    {
        var monitor = CreateMonitorWithOneWorker();
        AdvanceUntilCommand(monitor, TimeSpan.FromSeconds(25));

        replication.UpdateStatus(status => status with { Term = 2 });

        AdvanceUntilCommand(monitor, TimeSpan.FromSeconds(29)).Should().BeNull();
        AdvanceUntilCommand(monitor, TimeSpan.FromSeconds(2)).Should().BeOfType<MarkWorkersUnhealthy>();
    }

    [Fact]
    public void LivenessMonitor_AfterAProcessPause_RestartsTheTimeout()
    {
        var monitor = CreateMonitorWithOneWorker();
        AdvanceUntilCommand(monitor, TimeSpan.FromSeconds(5));

        time.Advance(TimeSpan.FromMinutes(10));

        monitor.GetNextCommand().Should().BeNull("no heartbeat could arrive while the process was paused");
        AdvanceUntilCommand(monitor, TimeSpan.FromSeconds(31)).Should().BeOfType<MarkWorkersUnhealthy>();
    }

    [Fact]
    public void LivenessMonitor_AfterAWallClockJump_RestartsTheTimeout()
    {
        var monitor = CreateMonitorWithOneWorker();
        AdvanceUntilCommand(monitor, TimeSpan.FromSeconds(5));

        time.ShiftWallClock(TimeSpan.FromHours(1));

        AdvanceUntilCommand(monitor, TimeSpan.FromSeconds(29)).Should().BeNull();
    }

    [Fact]
    public void LivenessMonitor_AfterTheWallClockIsSetBack_StillFindsSilentWorkers()
    {
        time.ShiftWallClock(TimeSpan.FromHours(1));
        var monitor = CreateMonitorWithOneWorker();

        time.ShiftWallClock(TimeSpan.FromHours(-1));

        AdvanceUntilCommand(monitor, TimeSpan.FromSeconds(29)).Should().BeNull();
        var command = AdvanceUntilCommand(monitor, TimeSpan.FromSeconds(6));
        command.Should().BeOfType<MarkWorkersUnhealthy>();
        replication.Apply(command!);
        replication.Current.Workers[1].Healthy.Should().BeFalse();
    }

    [Fact]
    public void LivenessMonitor_OnAFollower_DoesNothing()
    {
        var monitor = CreateMonitorWithOneWorker();
        replication.UpdateStatus(status => status with { Role = RaftRole.Follower });

        AdvanceUntilCommand(monitor, TimeSpan.FromMinutes(2)).Should().BeNull();
    }

    private LivenessMonitor CreateMonitorWithOneWorker()
    {
        replication.Apply(new RegisterWorker(
            "a:1", "a:2", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", ""), ""));
        replication.Apply(new RecordHeartbeat(1, WorkerLoad.None, [], [], [], []));
        replication.Current.Workers[1].Healthy.Should().BeTrue();
        var monitor = new LivenessMonitor(replication, time);
        monitor.GetNextCommand().Should().BeNull();
        return monitor;
    }

    // Polls the monitor once per simulated second, and returns its first command.
    private Command? AdvanceUntilCommand(LivenessMonitor monitor, TimeSpan duration)
    {
        for (var second = 0; second < duration.TotalSeconds; second++)
        {
            time.Advance(TimeSpan.FromSeconds(1));
            if (monitor.GetNextCommand() is { } command)
            {
                return command;
            }
        }

        return null;
    }
}
