using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Server.Diagnostics;
using Vectron.PlacementDriver.Server.Tests.Scheduling;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Liveness;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Diagnostics;

public sealed class WorkerHealthLogTests
{
    private const long NowUnixMs = 1_000_000;
    private const string MessagePrefix = "Worker 1 at w1:9090 (raft w1:9191) is ";

    private readonly FakeTimeProvider time = new();
    private readonly RecordingLogger<WorkerHealthLog> logger = new();

    [Fact]
    public void Update_WorkerFailsAndRecovers_LogsEachTransitionOnce()
    {
        using var healthLog = new WorkerHealthLog(CreateSnapshot(CreateHealthyWorker(1)), time, logger);
        var silent = CreateHealthyWorker(1) with { Healthy = false, LastHeartbeatUnixMs = NowUnixMs - 30_000 };
        Worker[] workerStates =
        [
            silent, silent with { Load = WorkerLoad.None }, silent with { DownSinceUnixMs = NowUnixMs }, CreateHealthyWorker(1) with { State = WorkerState.Joining }, CreateHealthyWorker(1), CreateHealthyWorker(1),
            CreateHealthyWorker(1) with { HungShards = [7] }, CreateHealthyWorker(1) with { StrangeShardId = 9 }, CreateHealthyWorker(1) with { RetiredSinceUnixMs = NowUnixMs },
        ];

        foreach (var workerState in workerStates)
        {
            healthLog.Update(CreateSnapshot(workerState));
        }

        logger.Lines.Should().Equal(
            (LogLevel.Warning, MessagePrefix + "silent: no heartbeat for 30 s"),
            (LogLevel.Warning, MessagePrefix + "down: no heartbeat for 30 s"),
            (LogLevel.Information, MessagePrefix + "up again"),
            (LogLevel.Warning, MessagePrefix + "impaired: it has hung replicas (1 of 2)"),
            (LogLevel.Warning, MessagePrefix + "retired: its disk was lost, replaced or decommissioned"));
    }

    [Fact]
    public void Update_WorkerIsSuspectForAWhile_LogsItOnce()
    {
        using var healthLog = new WorkerHealthLog(CreateSnapshot(CreateHealthyWorker(1)), time, logger);

        healthLog.Update(CreateSnapshot(CreateHealthyWorker(1) with { Suspected = true }));
        healthLog.Update(CreateSnapshot(CreateHealthyWorker(1) with { Suspected = true, LastHeartbeatUnixMs = NowUnixMs - 1 }));
        healthLog.Update(CreateSnapshot(CreateHealthyWorker(1)));

        logger.Lines.Should().Equal(
            (LogLevel.Warning, MessagePrefix + "suspect: its connection has closed or its heartbeats are overdue, so routes avoid it"),
            (LogLevel.Information, MessagePrefix + "up again"));
    }

    [Fact]
    public void Update_WorkerKeepsRestarting_WarnsOnce()
    {
        using var healthLog = new WorkerHealthLog(CreateSnapshot(CreateHealthyWorker(1)), time, logger);

        healthLog.Update(CreateSnapshot(CreateHealthyWorker(1) with { LastReturn = new WorkerRestartHistory(2, 0, 0, 0) }));
        healthLog.Update(CreateSnapshot(CreateHealthyWorker(1) with { LastReturn = new WorkerRestartHistory(3, NowUnixMs + 1, 0, 0) }));
        healthLog.Update(CreateSnapshot(CreateHealthyWorker(1) with { LastReturn = new WorkerRestartHistory(4, NowUnixMs + 2, 0, 0) }));

        logger.Lines.Should().ContainSingle().Which.Message.Should().StartWith(MessagePrefix + "unsteady: it has restarted 3 times");
    }

    [Fact]
    public void Update_ThousandsOfWorkersFail_NamesAFewAndCountsTheRest()
    {
        Worker[] workers = [.. Enumerable.Range(1, 5_000).Select(id => CreateHealthyWorker((ulong)id))];
        using var healthLog = new WorkerHealthLog(CreateSnapshot(workers), time, logger);
        var silent = CreateSnapshot([.. workers.Select(worker => worker with { Healthy = false })]);

        healthLog.Update(silent);
        time.Advance(TimeSpan.FromMinutes(1));
        healthLog.Update(silent);
        time.Advance(TimeSpan.FromMinutes(1));

        logger.Lines.Should().HaveCount(WorkerHealthLog.MaxNamedWorkersPerMinute + 1)
            .And.EndWith((LogLevel.Warning, "More workers (4980) changed to silent: see 'vectron-pd workers'"));
    }

    [Fact]
    public void Update_AMinuteAfterTheLimitWasReached_NamesWorkersAgain()
    {
        Worker[] workers = [.. Enumerable.Range(1, 50).Select(id => CreateHealthyWorker((ulong)id))];
        using var healthLog = new WorkerHealthLog(CreateSnapshot(workers), time, logger);
        healthLog.Update(CreateSnapshot([.. workers.Select(worker => worker with { Healthy = worker.Id > 30 })]));

        time.Advance(TimeSpan.FromMinutes(1));
        healthLog.Update(CreateSnapshot([.. workers.Select(worker => worker with { Healthy = false })]));

        logger.Lines.Should().HaveCount((2 * WorkerHealthLog.MaxNamedWorkersPerMinute) + 1);
    }

    [Fact]
    public async Task Monitor_NodeReplaysItsRaftLog_LogsOnlyFailuresAfterTheReplay()
    {
        var replication = new InMemoryReplicationHost(time);
        replication.Restore(CreateSnapshot(CreateHealthyWorker(1), CreateHealthyWorker(2)));
        replication.Pause();
        using var monitor = new WorkerHealthMonitor(replication, time, logger);
        await monitor.StartAsync(CancellationToken.None);
        await Eventually.TrueAsync(() => replication.PendingReadCount == 1);
        var alreadySilent = CreateHealthyWorker(2) with { Healthy = false };

        replication.Restore(CreateSnapshot(CreateHealthyWorker(1), alreadySilent));
        replication.Resume();
        var isHealthy = true;
        await Eventually.TrueAsync(() =>
        {
            // The monitor logs only changes that happen after its first read of the state. The test cannot tell when
            // that read completes, so it keeps changing worker 1's health.
            isHealthy = !isHealthy;
            replication.Restore(CreateSnapshot(CreateHealthyWorker(1) with { Healthy = isHealthy }, alreadySilent));
            time.Advance(TimeSpan.FromSeconds(1));
            return logger.Lines.Count > 0;
        });
        await monitor.StopAsync(CancellationToken.None);

        logger.Lines.Should().OnlyContain(line => line.Message.StartsWith(MessagePrefix));
    }

    private static Worker CreateHealthyWorker(ulong id) => new()
    {
        Id = id,
        GrpcAddress = $"w{id}:9090",
        RaftAddress = $"w{id}:9191",
        State = WorkerState.Ready,
        Healthy = true,
        LastHeartbeatUnixMs = NowUnixMs,
        Shards = [7, 8],
    };

    private static PlacementSnapshot CreateSnapshot(params Worker[] workers) => PlacementSnapshot.Empty with
    {
        ClockUnixMs = NowUnixMs,
        Workers = workers.Aggregate(PlacementSnapshot.Empty.Workers, (all, worker) => all.SetItem(worker.Id, worker)),
    };
}
