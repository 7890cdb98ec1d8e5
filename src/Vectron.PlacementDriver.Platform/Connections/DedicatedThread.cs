namespace Vectron.PlacementDriver.Platform.Connections;

/// <summary>
/// Runs work that can take seconds, such as a scan of the whole state. The thread pool of a small machine has so few
/// threads that Raft's heartbeats would wait for it.
/// </summary>
internal static class DedicatedThread
{
    public static Task Run(Action work, TaskScheduler? scheduler = null)
    {
        try
        {
            return Task.Factory.StartNew(
                work, CancellationToken.None, TaskCreationOptions.LongRunning, scheduler ?? TaskScheduler.Default);
        }
        catch (TaskSchedulerException)
        {
            // The process has reached its limit of threads. Some callers apply log entries, so a failure would stop
            // the node, whereas the pool's threads can still do the work.
            return Task.Run(work);
        }
    }
}
