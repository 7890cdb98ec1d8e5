namespace Vectron.PlacementDriver.Simulator.Workers;

/// <summary>
/// Decides when a worker's replicas take part in their groups. A replica does not take part while it is opening
/// (rebuilding its search index after a restart), or while its worker is isolated. Heartbeats report such a replica as
/// running without a leader, and its group treats it as stopped.
/// </summary>
internal sealed partial class SimulatedWorker
{
    /// <summary>Whether the worker reaches the driver and the gateways, but no other worker.</summary>
    public bool IsIsolated { get; private set; }

    /// <summary>Cuts the worker off from its groups, or reconnects it. The isolation outlasts a restart.</summary>
    public void SetIsolated(bool isIsolated)
    {
        IsIsolated = isIsolated;
        foreach (var (shardId, replica) in runningReplicas)
        {
            UpdateParticipation(shardId, replica);
        }
    }

    private bool TakesPart(RunningReplica replica) => !IsIsolated && !replica.IsOpening;

    private void UpdateParticipation(ulong shardId, RunningReplica replica)
    {
        if (TakesPart(replica))
        {
            groups.Start(shardId, Id);
        }
        else
        {
            groups.Stop(shardId, Id);
        }
    }

    // The worker has no clock of its own, so a replica finishes opening with a heartbeat.
    private void FinishOpening(DateTimeOffset now)
    {
        foreach (var (shardId, replica) in runningReplicas)
        {
            if (replica.OpensAt is { } opensAt && opensAt <= now)
            {
                replica.OpensAt = null;
                UpdateParticipation(shardId, replica);
            }
        }
    }
}
