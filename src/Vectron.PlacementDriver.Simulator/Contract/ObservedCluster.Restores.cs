namespace Vectron.PlacementDriver.Simulator.Contract;

/// <content>Tracks which workers the driver may have forgotten, because its state went back in time.</content>
internal sealed partial class ObservedCluster
{
    private HashSet<ulong> workerIdsInBackup = [];

    /// <summary>Whether the driver's state was replaced by an older copy without the driver's knowledge.</summary>
    public bool WasSilentlyRestored { get; private set; }

    /// <summary>The workers that had not registered yet when a restored state was saved.</summary>
    public HashSet<ulong> ForgottenWorkerIds { get; } = [];

    /// <summary>Whether the driver has refused a heartbeat of one of the <see cref="ForgottenWorkerIds"/>.</summary>
    public bool WasForgottenWorkerRefused { get; set; }

    /// <summary>Records that the driver's state was saved.</summary>
    public void RecordBackup() => workerIdsInBackup = [.. Workers.Keys];

    /// <summary>Records that the backup and the state have changed places without the driver's knowledge.</summary>
    public void RecordSilentRestore()
    {
        WasSilentlyRestored = true;
        ForgetWorkersThatTheBackupLacks();
        RecordBackup();
    }

    /// <summary>Records that the backup is being restored.</summary>
    public void RecordRestore()
    {
        // After a silent restore, the backup lacks the workers that the older state has registered since.
        if (WasSilentlyRestored)
        {
            ForgetWorkersThatTheBackupLacks();
        }
    }

    private void ForgetWorkersThatTheBackupLacks() =>
        ForgottenWorkerIds.UnionWith(Workers.Keys.Except(workerIdsInBackup));
}
