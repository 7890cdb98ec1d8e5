namespace Vectron.PlacementDriver.Replication.Tests.Simulation;

/// <summary>A node's process, which can be paused or killed. A restart creates a new instance.</summary>
internal sealed class SimulatedProcess(ulong nodeId)
{
    private readonly TaskCompletionSource death = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ulong NodeId => nodeId;

    public bool IsAlive { get; private set; } = true;

    /// <summary>The process is paused until this time, in ticks.</summary>
    public long PausedUntil { get; set; }

    /// <summary>Completes when the process dies.</summary>
    public Task Death => death.Task;

    public void Die()
    {
        IsAlive = false;
        _ = death.TrySetResult();
    }
}
