using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Replication.Heartbeats;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// On the leader: writes the times of heartbeats that needed no log entry of their own. One entry covers many workers,
/// and is written well before any of those workers could count as silent.
/// </summary>
internal sealed class HeartbeatWriter(IReplicationHost replication, TimeProvider time) : IScheduledTask
{
    private const int ChecksPerInterval = 10;

    private long lastCheck;

    /// <inheritdoc/>
    public Command? Next()
    {
        var state = replication.Current;
        if (replication.Role != RaftRole.Leader
            || time.GetElapsedTime(lastCheck).TotalMilliseconds < (double)HeartbeatBuffer.IntervalMs(state) / ChecksPerInterval)
        {
            return null;
        }

        // If the entry is full, more workers may be due, so skip the wait before the next check.
        var due = replication.Beats.FindDue(state, replication.NowUnixMs);
        lastCheck = due is not null && HeartbeatBuffer.IsFull(due) ? 0 : time.GetTimestamp();
        return due;
    }
}
