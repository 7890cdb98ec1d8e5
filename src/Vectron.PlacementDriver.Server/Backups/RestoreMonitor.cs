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
    private ulong restoreId;
    private int parts;
    private long lastProgressAt;

    /// <inheritdoc/>
    public Command? Next()
    {
        if (replication.Status.Role != RaftRole.Leader || replication.Current.Incoming is not { } incoming)
        {
            restoreId = 0;
            return null;
        }

        // Measure the time on this leader only, so that a clock jump or an outage does not abandon a restore.
        if (incoming.Id != restoreId || incoming.Parts.Length != parts)
        {
            (restoreId, parts, lastProgressAt) = (incoming.Id, incoming.Parts.Length, time.GetTimestamp());
        }

        return time.GetElapsedTime(lastProgressAt) >= RestoreRule.PartTimeout
            ? new AbandonRestore(restoreId, parts, $"no part arrived for {RestoreRule.PartTimeout.TotalMinutes:0} minutes")
            : null;
    }
}
