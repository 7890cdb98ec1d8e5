namespace Vectron.PlacementDriver.StateMachine.Workers;

/// <summary>Tells routine heartbeat data from the rest of a worker.</summary>
public sealed partial record Worker
{
    /// <summary>
    /// Whether another version of this worker differs only in routine heartbeat data: the heartbeat time, the worker's
    /// load, and the loads and applied indexes of its replicas.
    /// </summary>
    public bool DiffersOnlyInHeartbeatData(Worker other) => CopyHeartbeatData(other) == other;

    /// <summary>
    /// Copies the routine heartbeat data from another version of this worker, unless that version is older or from a
    /// different registration.
    /// </summary>
    public Worker WithHeartbeatDataOf(Worker? other)
    {
        if (other is null || other.RegisteredUnixMs != RegisteredUnixMs)
        {
            return this;
        }

        var isOtherOlder = other.LastHeartbeatUnixMs < LastHeartbeatUnixMs;
        return isOtherOlder ? this : CopyHeartbeatData(other);
    }

    private Worker CopyHeartbeatData(Worker other) => this with
    {
        LastHeartbeatUnixMs = other.LastHeartbeatUnixMs,
        Load = other.Load,
        ShardLoads = other.ShardLoads,
        Indexes = other.Indexes,
    };
}
