namespace Vectron.PlacementDriver.Replication;

/// <summary>
/// Runs work that scans the whole state. That can take seconds, and the thread pool of a small machine has so few
/// threads that Raft's heartbeats would wait for it.
/// </summary>
internal static class DedicatedThread
{
    public static Task Run(Action work) => Task.Factory.StartNew(
        work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
}
