using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Server.Health;
using Vectron.PlacementDriver.Server.Tests.Scheduling;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Server.Tests.Health;

public sealed class WorkerHealthLogTests
{
    private const long Now = 1_000_000;
    private const string Named = "Worker 1 at w1:9090 (raft w1:9191) is ";

    private readonly FakeTimeProvider time = new();
    private readonly RecordedLog<WorkerHealthLog> logged = new();

    [Fact]
    public void Update_OfAWorkerThatFailsAndReturns_LogsEachStepOnce()
    {
        var log = new WorkerHealthLog(State(Up(1)), time, logged);
        var silent = Up(1) with { Healthy = false, LastHeartbeatUnixMs = Now - 30_000 };
        Worker[] steps =
        [
            silent, silent with { Load = WorkerLoad.None }, silent with { DownSinceUnixMs = Now }, Up(1) with { State = WorkerState.Joining }, Up(1), Up(1),
            Up(1) with { HungShards = [7] }, Up(1) with { StrangeShardId = 9 }, Up(1) with { RetiredSinceUnixMs = Now },
        ];

        foreach (var step in steps)
        {
            log.Update(State(step));
        }

        logged.Lines.Should().Equal(
            (LogLevel.Warning, Named + "silent: no heartbeat for 30 s"),
            (LogLevel.Warning, Named + "down: no heartbeat for 30 s"),
            (LogLevel.Information, Named + "up again"),
            (LogLevel.Warning, Named + "impaired: 1 of its 2 replicas hang"),
            (LogLevel.Warning, Named + "retired: its disk was lost or replaced"));
    }

    [Fact]
    public void Update_OfAWorkerThatKeepsRestarting_WarnsOnce()
    {
        var log = new WorkerHealthLog(State(Up(1)), time, logged);

        log.Update(State(Up(1) with { LastReturn = new WorkerReturn(2, 0, 0, 0) }));
        log.Update(State(Up(1) with { LastReturn = new WorkerReturn(3, Now + 1, 0, 0) }));
        log.Update(State(Up(1) with { LastReturn = new WorkerReturn(4, Now + 2, 0, 0) }));

        logged.Lines.Should().ContainSingle().Which.Message.Should().StartWith(Named + "unsteady: it has restarted 3 times");
    }

    [Fact]
    public void Update_OfThousandsOfFailures_NamesAFewAndCountsTheRest()
    {
        Worker[] workers = [.. Enumerable.Range(1, 5_000).Select(id => Up((ulong)id))];
        var log = new WorkerHealthLog(State(workers), time, logged);
        var silent = State([.. workers.Select(worker => worker with { Healthy = false })]);

        log.Update(silent);
        time.Advance(TimeSpan.FromSeconds(10));
        log.Update(silent);
        log.Update(silent);

        logged.Lines.Should().HaveCount(WorkerHealthLog.MaxNamed + 1)
            .And.EndWith((LogLevel.Warning, "4980 more workers are silent: see vectron-pd workers"));
    }

    [Fact]
    public async Task Monitor_OfANodeThatReplaysItsLog_LogsOnlyLaterFailures()
    {
        var replica = new InMemoryReplica(time);
        replica.Restore(State(Up(1), Up(2)));
        replica.Pause();
        using var monitor = new WorkerHealthMonitor(replica, time, logged);
        await monitor.StartAsync(CancellationToken.None);
        await Eventually.TrueAsync(() => replica.WaitingReads == 1);
        var old = Up(2) with { Healthy = false };

        replica.Restore(State(Up(1), old));
        replica.Resume();
        var isHealthy = true;
        await Eventually.TrueAsync(() =>
        {
            // The monitor may read its initial state at any of these steps, so keep changing worker 1's health.
            isHealthy = !isHealthy;
            replica.Restore(State(Up(1) with { Healthy = isHealthy }, old));
            time.Advance(TimeSpan.FromSeconds(1));
            return logged.Lines.Count > 0;
        });
        await monitor.StopAsync(CancellationToken.None);

        logged.Lines.Should().OnlyContain(line => line.Message.StartsWith(Named));
    }

    private static Worker Up(ulong id) => new()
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
