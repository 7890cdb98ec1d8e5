using Vectron.PlacementDriver.Platform.Connections;

namespace Vectron.PlacementDriver.Replication.Tests;

/// <summary>Long work stays off the thread pool, unless no other thread can be had.</summary>
public sealed class DedicatedThreadTests
{
    [Fact]
    public async Task Run_LeavesThePoolAlone() => (await RunsOnPoolAsync(scheduler: null)).Should().BeFalse();

    [Fact]
    public async Task Run_AtTheLimitOfThreads_UsesThePool() =>
        (await RunsOnPoolAsync(new ExhaustedScheduler())).Should().BeTrue();

    private static async Task<bool?> RunsOnPoolAsync(TaskScheduler? scheduler)
    {
        bool? isPoolThread = null;
        await DedicatedThread.Run(() => isPoolThread = Thread.CurrentThread.IsThreadPoolThread, scheduler);
        return isPoolThread;
    }

    // The default scheduler starts a thread in QueueTask, which throws if the system refuses it.
    private sealed class ExhaustedScheduler : TaskScheduler
    {
        protected override void QueueTask(Task task) => throw new InsufficientMemoryException();

        protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

        protected override IEnumerable<Task> GetScheduledTasks() => [];
    }
}
