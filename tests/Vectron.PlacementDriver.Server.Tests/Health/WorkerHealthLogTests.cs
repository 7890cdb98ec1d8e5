using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Liveness;
using Vectron.PlacementDriver.Server.Health;
using Vectron.PlacementDriver.Server.Tests.Scheduling;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Health;

public sealed class WorkerHealthLogTests
{
    private const long Now = 1_000_000;
    private const string MessagePrefix = "Worker 1 at w1:9090 (raft w1:9191) is ";

    private readonly FakeTimeProvider time = new();
    private readonly RecordedLog<WorkerHealthLog> logger = new();

    [Fact]
    public void Update_OfAWorkerThatFailsAndReturns_LogsEachStepOnce()
    {
        var log = new WorkerHealthLog(State(HealthyWorker(1)), time, logger);
        var silent = HealthyWorker(1) with { Healthy = false, LastHeartbeatUnixMs = Now - 30_000 };
        Worker[] steps =
        [
            silent, silent with { Load = WorkerLoad.None }, silent with { DownSinceUnixMs = Now }, HealthyWorker(1) with { State = WorkerState.Joining }, HealthyWorker(1), HealthyWorker(1),
            HealthyWorker(1) with { HungShards = [7] }, HealthyWorker(1) with { StrangeShardId = 9 }, HealthyWorker(1) with { RetiredSinceUnixMs = Now },
        ];

        foreach (var step in steps)
        {
            log.Update(State(step));
        }

        logger.Lines.Should().Equal(
            (LogLevel.Warning, MessagePrefix + "silent: no heartbeat for 30 s"),
            (LogLevel.Warning, MessagePrefix + "down: no heartbeat for 30 s"),
            (LogLevel.Information, MessagePrefix + "up again"),
            (LogLevel.Warning, MessagePrefix + "impaired: 1 of its 2 replicas hang"),
            (LogLevel.Warning, MessagePrefix + "retired: its disk was lost or replaced"));
    }

    [Fact]
    public void Update_OfAWorkerThatKeepsRestarting_WarnsOnce()
    {
        var log = new WorkerHealthLog(State(HealthyWorker(1)), time, logger);

        log.Update(State(HealthyWorker(1) with { LastReturn = new WorkerReturn(2, 0, 0, 0) }));
        log.Update(State(HealthyWorker(1) with { LastReturn = new WorkerReturn(3, Now + 1, 0, 0) }));
        log.Update(State(HealthyWorker(1) with { LastReturn = new WorkerReturn(4, Now + 2, 0, 0) }));

        logger.Lines.Should().ContainSingle().Which.Message.Should().StartWith(MessagePrefix + "unsteady: it has restarted 3 times");
    }

    [Fact]
    public void Update_OfThousandsOfFailures_NamesAFewAndCountsTheRest()
    {
        Worker[] workers = [.. Enumerable.Range(1, 5_000).Select(id => HealthyWorker((ulong)id))];
        var log = new WorkerHealthLog(State(workers), time, logger);
        var silent = State([.. workers.Select(worker => worker with { Healthy = false })]);

        log.Update(silent);
        time.Advance(TimeSpan.FromSeconds(10));
        log.Update(silent);
        log.Update(silent);

        logger.Lines.Should().HaveCount(WorkerHealthLog.MaxNamed + 1)
            .And.EndWith((LogLevel.Warning, "4980 more workers are silent: see vectron-pd workers"));
    }

    [Fact]
    public async Task Monitor_OfANodeThatReplaysItsLog_LogsOnlyLaterFailures()
    {
        var replication = new InMemoryReplicationHost(time);
        replication.Restore(State(HealthyWorker(1), HealthyWorker(2)));
        replication.Pause();
        using var monitor = new WorkerHealthMonitor(replication, time, logger);
        await monitor.StartAsync(CancellationToken.None);
        await Eventually.TrueAsync(() => replication.WaitingReads == 1);
        var alreadySilent = HealthyWorker(2) with { Healthy = false };

        replication.Restore(State(HealthyWorker(1), alreadySilent));
        replication.Resume();
        var isHealthy = true;
        await Eventually.TrueAsync(() =>
        {
            // The monitor may read its initial state at any of these steps, so keep changing worker 1's health.
            isHealthy = !isHealthy;
            replication.Restore(State(HealthyWorker(1) with { Healthy = isHealthy }, alreadySilent));
            time.Advance(TimeSpan.FromSeconds(1));
            return logger.Lines.Count > 0;
        });
        await monitor.StopAsync(CancellationToken.None);

        logger.Lines.Should().OnlyContain(line => line.Message.StartsWith(MessagePrefix));
    }

    private static Worker HealthyWorker(ulong id) => new()
    {
        Id = id,
        GrpcAddress = $"w{id}:9090",
        RaftAddress = $"w{id}:9191",
        State = WorkerState.Ready,
        Healthy = true,
        LastHeartbeatUnixMs = Now,
        Shards = [7, 8],
    };

    private static PlacementSnapshot State(params Worker[] workers) => PlacementSnapshot.Empty with
    {
        ClockUnixMs = Now,
        Workers = workers.Aggregate(PlacementSnapshot.Empty.Workers, (all, worker) => all.SetItem(worker.Id, worker)),
    };
}
