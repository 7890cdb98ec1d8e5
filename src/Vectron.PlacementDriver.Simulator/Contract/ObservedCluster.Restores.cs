using Vectron.PlacementDriver.Protocol.V1;

namespace Vectron.PlacementDriver.Simulator.Contract;

/// <content>Tracks which workers and replicas the driver may have forgotten when its state went back in time.</content>
internal sealed partial class ObservedCluster
{
    private readonly HashSet<ulong> forgottenWorkerIds = [];
    private readonly HashSet<(ulong WorkerId, ulong ShardId)> forgottenReplicas = [];
    private ulong[] workerIdsInBackup = [];
    private (ulong WorkerId, ulong ShardId)[] replicasInBackup = [];

    /// <summary>Whether the driver's state was replaced by an older copy without the driver's knowledge.</summary>
    public bool WasSilentlyRestored { get; private set; }

    /// <summary>Whether a backup was restored. Its moves go on with the node ids that they had.</summary>
    public bool WasRestored { get; private set; }

    /// <summary>Whether the driver may lack node ids that it has given out.</summary>
    public bool MayLackNodeIds { get; private set; }

    /// <summary>Whether the driver has refused a heartbeat that <see cref="ReportsForgottenState"/>.</summary>
    public bool WasForgottenStateRefused { get; set; }

    private IEnumerable<(ulong WorkerId, ulong ShardId)> EverAssignedReplicas =>
        Workers.Values.SelectMany(worker => worker.EverAssignedShardIds, (worker, shardId) => (worker.Id, shardId));

    /// <summary>Whether a worker registered, or got a shard that it runs, after a restored state was saved.</summary>
    public bool ReportsForgottenState(ObservedWorker sender, HeartbeatRequest heartbeat) =>
        forgottenWorkerIds.Contains(sender.Id)
        || ObservedWorker.GetReportedShardIds(heartbeat).Any(id => forgottenReplicas.Contains((sender.Id, id)));

    /// <summary>Records that the driver's state was saved.</summary>
    public void RecordBackup()
    {
        workerIdsInBackup = [.. Workers.Keys];
        replicasInBackup = [.. EverAssignedReplicas];
    }

    /// <summary>Records that the backup and the state have changed places without the driver's knowledge.</summary>
    public void RecordSilentRestore()
    {
        WasSilentlyRestored = true;
        MayLackNodeIds = true;
        ForgetWhatTheBackupLacks();
        RecordBackup();
    }

    /// <summary>Records that the backup is being restored.</summary>
    public void RecordRestore()
    {
        WasRestored = true;

        // After a silent restore, the backup lacks what the older state has done since.
        if (WasSilentlyRestored)
        {
            ForgetWhatTheBackupLacks();
        }
    }

    /// <summary>Records that a restored driver goes on without the members that the groups have now.</summary>
    public void RecordForcedEndOfFreeze()
    {
        MayLackNodeIds = true;
        ForgetWhatTheBackupLacks();
    }

    /// <summary>Records that the driver knows no worker or replica that came after the backup.</summary>
    public void ForgetWhatTheBackupLacks()
    {
        forgottenWorkerIds.UnionWith(Workers.Keys.Except(workerIdsInBackup));
        forgottenReplicas.UnionWith(EverAssignedReplicas.Except(replicasInBackup));
    }
}
