using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Scheduling;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Restoring;

namespace Vectron.PlacementDriver.Server.Backups;

/// <summary>
/// Abandons a restore when its parts stop arriving. Otherwise every snapshot would contain the unfinished restore forever.
/// </summary>
internal sealed class RestoreMonitor(IReplicationHost replication, TimeProvider time) : IScheduledTask
{
    // The latest progress that this node has seen as the leader; null while it watches no restore.
    private Progress? lastProgress;

    // Read from this node's monotonic clock, so that a clock jump or an outage cannot make a restore time out.
    private long lastProgressTimestamp;

    /// <inheritdoc/>
    public Command? GetNextCommand()
    {
        var isLeader = replication.Status.Role == RaftRole.Leader;
        var watchedRestore = isLeader ? replication.Current.IncomingBackup : null;
        if (watchedRestore is null)
        {
            lastProgress = null;
            return null;
        }

        var progress = new Progress(watchedRestore.Id, watchedRestore.Parts.Length);
        if (progress != lastProgress)
        {
            lastProgress = progress;
            lastProgressTimestamp = time.GetTimestamp();
        }

        if (time.GetElapsedTime(lastProgressTimestamp) < RestoreRule.PartTimeout)
        {
            return null;
        }

        var reason = $"no part arrived for {RestoreRule.PartTimeout.TotalMinutes:0} minutes";
        return new AbandonRestore(progress.RestoreId, progress.PartCount, reason);
    }

    private readonly record struct Progress(ulong RestoreId, int PartCount);
}
