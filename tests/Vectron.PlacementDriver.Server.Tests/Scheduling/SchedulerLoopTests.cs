using System.Threading.Channels;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.Server.Tests.Settings;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Scheduling;

public sealed class SchedulerLoopTests
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly SettableTimeProvider time = new(new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Zero));

    [Fact]
    public async Task Run_WithATaskThatAlwaysFails_StillFindsSilentWorkers()
    {
        var replication = new InMemoryReplicationHost(time);
        replication.Apply(new RegisterWorker("w:1", "w:2", [], new WorkerResources(0, 0, 0), new WorkerLocation("", "", ""), ""));
        replication.Apply(new RecordHeartbeat(1, WorkerLoad.None, [], [], [], []));
        var failingTask = new FailingTask();
        using var loop = new SchedulerLoop([failingTask, new LivenessMonitor(replication, time)], replication, time, NullLogger<SchedulerLoop>.Instance);

        for (var elapsed = TimeSpan.Zero; elapsed < TimeSpan.FromSeconds(32); elapsed += PollInterval)
        {
            await loop.RunTasksAsync(CancellationToken.None);
            time.Advance(PollInterval);
        }

        replication.Current.Workers[1].Healthy.Should().BeFalse();
        failingTask.CallCount.Should().BeInRange(5, 15, "a failing task is retried with backoff");
    }

    [Fact]
    public async Task Run_WhilePlanningTakesVeryLong_FindsSilentWorkersInTime()
    {
        var replication = CreateHostWithOneWorker();
        var planningEnds = new TaskCompletionSource();
        var planner = new BlockedTask(planningEnds.Task);
        using var loop = CreateLoop(replication, planner, new SuspectMonitor(replication, time));

        await RunForAsync(loop, seconds: 12);
        planningEnds.SetResult();

        replication.Current.Workers[1].IsSuspect.Should().BeTrue();
        planner.CallCount.Should().BeLessThan(2, "a task never runs beside itself");
    }

    [Theory]
    [InlineData(8, 5, false)]
    [InlineData(55, 0, false)]
    [InlineData(55, 13, true)]
    [InlineData(92, 0, true)]
    public async Task Run_WhileHeartbeatsAreRefused_BlamesAWorkerOnlyAfterALongSilence(
        int overloadedSeconds, int normalSeconds, bool isBlamed)
    {
        var replication = CreateHostWithOneWorker();
        using var loop = CreateLoop(
            replication, new SuspectMonitor(replication, time), new LivenessMonitor(replication, time));

        for (var second = 0; second < overloadedSeconds; second++)
        {
            replication.BufferedHeartbeats.RecordRefusal(replication.NowUnixMs);
            await RunForAsync(loop, seconds: 1);
        }

        await RunForAsync(loop, normalSeconds);

        var worker = replication.Current.Workers[1];
        (worker.Suspected == true, !worker.Healthy).Should().Be((isBlamed, isBlamed));
    }

    [Fact]
    public async Task Run_ProposalTakesTooLong_LogsTheTimeoutAndTriesAgain()
    {
        var clock = new FakeTimeProvider();
        var replication = new InMemoryReplicationHost(clock);
        var logger = new RecordingLogger<SchedulerLoop>();
        replication.Apply(new InitializeCluster(new ClusterIdentity(7, new string('a', 32)), ClusterSettings.Default));
        var announcement = new PeerAnnouncement(
            replication, TestSettingsReader.Read().Options, new NodeIncarnation(new string('a', 32)));
        using var loop = new SchedulerLoop([announcement], replication, clock, logger);
        replication.Pause();

        var slowRun = loop.RunTasksAsync(CancellationToken.None);
        clock.Advance(TimeSpan.FromSeconds(5));
        await slowRun.WaitAsync(Eventually.Limit);
        replication.Resume();
        clock.Advance(TimeSpan.FromSeconds(1));
        await loop.RunTasksAsync(CancellationToken.None);

        logger.LastException.Should().BeOfType<TimeoutException>()
            .Which.Message.Should().StartWith("RegisterPeer was not applied within 5 s");
        replication.Current.Peers.Should().ContainSingle();
    }

    [Fact]
    public async Task Loop_PollsQuicklyOnlyUntilTheClusterIsInitialized()
    {
        var clock = new DelayRecordingClock();
        var replication = new InMemoryReplicationHost(time);
        using var loop = new SchedulerLoop([], replication, clock, NullLogger<SchedulerLoop>.Instance);
        await loop.StartAsync(CancellationToken.None);

        var delayWhileNew = await clock.Delays.Reader.ReadAsync();
        replication.Apply(new InitializeCluster(new ClusterIdentity(7, new string('a', 32)), ClusterSettings.Default));
        clock.Advance(delayWhileNew);
        var delayAfterwards = await clock.Delays.Reader.ReadAsync();
        await loop.StopAsync(CancellationToken.None);

        delayWhileNew.Should().BeLessThan(PollInterval / 10);
        delayAfterwards.Should().Be(PollInterval);
    }

    private InMemoryReplicationHost CreateHostWithOneWorker()
    {
        var replication = new InMemoryReplicationHost(time);
        replication.Restore(BusyFleet.Create(workerCount: 1, shardCount: 1, replication.NowUnixMs));
        return replication;
    }

    private SchedulerLoop CreateLoop(InMemoryReplicationHost replication, params IScheduledTask[] tasks) =>
        new(tasks, replication, time, NullLogger<SchedulerLoop>.Instance);

    private async Task RunForAsync(SchedulerLoop loop, int seconds)
    {
        for (var elapsed = TimeSpan.Zero; elapsed.TotalSeconds < seconds; elapsed += PollInterval)
        {
            await loop.RunTasksAsync(CancellationToken.None);
            time.Advance(PollInterval);
        }
    }

    private sealed class BlockedTask(Task end) : IScheduledTask
    {
        public int CallCount { get; private set; }

        public bool RunsInBackground => true;

        public Command? GetNextCommand()
        {
            CallCount++;
            _ = end.Wait(Eventually.Limit);
            return null;
        }
    }

    private sealed class DelayRecordingClock : FakeTimeProvider
    {
        public Channel<TimeSpan> Delays { get; } = Channel.CreateUnbounded<TimeSpan>();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            Delays.Writer.TryWrite(dueTime);
            return timer;
        }
    }

    private sealed class FailingTask : IScheduledTask
    {
        public int CallCount { get; private set; }

        public Command? GetNextCommand()
        {
            CallCount++;
            throw new InvalidOperationException("broken on purpose");
        }
    }
}
