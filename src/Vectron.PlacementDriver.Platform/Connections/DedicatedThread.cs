namespace Vectron.PlacementDriver.Platform.Connections;

/// <summary>
/// Runs work that can take seconds, such as a scan of the whole state. The thread pool of a small machine has so few
/// threads that Raft's heartbeats would wait for it.
/// </summary>
public static class DedicatedThread
{
    /// <summary>Starts the work on a new thread, or on the pool if no thread can be created.</summary>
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
