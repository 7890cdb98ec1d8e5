namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>A node's process, which can be paused or killed. A restart creates a new instance.</summary>
internal sealed class SimulatedProcess(ulong nodeId)
{
    private readonly TaskCompletionSource exited = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ulong NodeId => nodeId;

    public bool IsAlive { get; private set; } = true;

    /// <summary>The process is paused until this time, in ticks.</summary>
    public long PausedUntilTicks { get; set; }

    /// <summary>Completes when the process dies.</summary>
    public Task Exited => exited.Task;

    public void Kill()
    {
        IsAlive = false;
        _ = exited.TrySetResult();
    }
}
