using Microsoft.Extensions.Logging.Abstractions;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Domain.Workers.Heartbeats;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;
using Vectron.PlacementDriver.Server.Scheduling;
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
