using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Replication.Heartbeats;

/// <summary>One worker as the replicated state has it, and as the <see cref="HeartbeatBuffer"/> has it.</summary>
internal readonly record struct StoredAndBufferedWorker(Worker Stored, Worker Buffered)
{
    /// <summary>Whether the buffer has a later heartbeat than the state, and the state would still take it.</summary>
    public bool HasLaterTimeToWrite
    {
        get
        {
            // A heartbeat can no longer be written once its worker has stopped serving or has registered again.
            var isSameRegistration = Buffered.RegisteredUnixMs == Stored.RegisteredUnixMs;
            var canBeWritten = Stored.IsServing && isSameRegistration;
            return canBeWritten && Buffered.LastHeartbeatUnixMs > Stored.LastHeartbeatUnixMs;
        }
    }

    /// <summary>
    /// Whether the state lacks any of the buffered heartbeat's data. That can be so even after the heartbeat was
    /// written, because most writes leave out minor changes of the load and the applied indexes.
    /// </summary>
    public bool HasUnwrittenData => Stored.WithHeartbeatDataOf(Buffered) != Stored;
}
