using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Restoring;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Scheduling;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>
/// Abandons a restore when its parts stop arriving. Otherwise every snapshot would contain the unfinished restore forever.
/// </summary>
internal sealed class RestoreMonitor(IReplicationHost replication, TimeProvider time) : IScheduledTask
{
    // The restore that this leader is watching; 0 for none.
    private ulong restoreId;
    private int partCount;
    private long lastProgressTimestamp;

    /// <inheritdoc/>
    public Command? GetNextCommand()
    {
        if (replication.Status.Role != RaftRole.Leader || replication.Current.IncomingBackup is not { } pendingRestore)
        {
            restoreId = 0;
            return null;
        }

        // Use this leader's own monotonic clock, so that a clock jump or an outage cannot make a restore time out.
        if (pendingRestore.Id != restoreId || pendingRestore.Parts.Length != partCount)
        {
            (restoreId, partCount, lastProgressTimestamp) = (pendingRestore.Id, pendingRestore.Parts.Length, time.GetTimestamp());
        }

        return time.GetElapsedTime(lastProgressTimestamp) >= RestoreRule.PartTimeout
            ? new AbandonRestore(restoreId, partCount, $"no part arrived for {RestoreRule.PartTimeout.TotalMinutes:0} minutes")
            : null;
    }
}
