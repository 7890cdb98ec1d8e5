using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Replication.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Commands;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// On the leader: writes the timestamps of buffered heartbeats to the log. A heartbeat is buffered if it needs no log
/// entry of its own. One entry covers many workers, and is written well before any of them could be considered silent.
/// </summary>
internal sealed class HeartbeatWriter(IReplicationHost replication, TimeProvider time) : IScheduledTask
{
    private const int ChecksPerInterval = 10;

    // Null if the next check is due at once.
    private long? lastCheckTimestamp;

    /// <inheritdoc/>
    public bool RunsInBackground => true;

    /// <inheritdoc/>
    public bool HasMoreWork => lastCheckTimestamp is null;

    /// <inheritdoc/>
    public Command? GetNextCommand()
    {
        var state = replication.Current;
        if (replication.Role != RaftRole.Leader)
        {
            return null;
        }

        var checkIntervalMs = (double)HeartbeatBuffer.GetWriteIntervalMs(state) / ChecksPerInterval;
        if (lastCheckTimestamp is { } last && time.GetElapsedTime(last).TotalMilliseconds < checkIntervalMs)
        {
            return null;
        }

        // One command holds a limited number of heartbeats. If this command is full, more heartbeats may be waiting, so
        // run the next check without delay.
        var dueHeartbeats = replication.BufferedHeartbeats.BuildDueCommand(state, replication.NowUnixMs);
        var mayHaveMore = dueHeartbeats is not null && HeartbeatBuffer.IsFull(dueHeartbeats);
        lastCheckTimestamp = mayHaveMore ? null : time.GetTimestamp();
        return dueHeartbeats;
    }
}
