using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Watching;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// Keeps recent states in memory, so that an operator can ask about an earlier placement. The states are immutable and
/// share their unchanged parts. The archive is lost when this node restarts.
/// </summary>
internal sealed class StateArchive(IReplicationHost replication, TimeProvider time) : IScheduledTask
{
    private const int MinStates = 2;
    private const int MaxStates = 200;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    // Guards the queue, which requests read while the scheduler changes it. Only the scheduler uses the other fields.
    private readonly Lock sync = new();
    private readonly Queue<ArchivedState> states = [];
    private PlacementSnapshot? lastArchived;
    private long totalBytes;
    private long lastCheckTimestamp;

    /// <summary>
    /// Archives the current state if placement has changed since the last archived state. Always returns null, because
    /// this task proposes no commands.
    /// </summary>
    public Command? GetNextCommand()
    {
        if (lastArchived is not null && time.GetElapsedTime(lastCheckTimestamp) < CheckInterval)
        {
            return null;
        }

        lastCheckTimestamp = time.GetTimestamp();
        ArchiveIfChanged(replication.Current);
        return null;
    }

    /// <summary>Finds the newest archived state at or before a revision.</summary>
    /// <param name="current">The current state.</param>
    /// <param name="revision">The requested revision; at least 1.</param>
    /// <returns>Null when the revision is older than all archived states, or newer than the current state.</returns>
    public PlacementSnapshot? Find(PlacementSnapshot current, long revision)
    {
        if (revision > current.Revision)
        {
            return null;
        }

        if (revision == current.Revision)
        {
            return current;
        }

        lock (sync)
        {
            return states.LastOrDefault(archived => archived.State.Revision <= revision)?.State;
        }
    }

    /// <summary>Returns the oldest revision that is still available.</summary>
    public long GetOldestRevision(PlacementSnapshot current)
    {
        lock (sync)
        {
            return states.TryPeek(out var oldest) ? oldest.State.Revision : current.Revision;
        }
    }

    private void ArchiveIfChanged(PlacementSnapshot state)
    {
        if (lastArchived is not null && HasSamePlacement(lastArchived, state))
        {
            return;
        }

        var addedBytes = lastArchived is null ? 0 : RetainedMemory.Estimate(StateChanges.Between(lastArchived, state));
        lastArchived = state;
        lock (sync)
        {
            // Archive the state without its idempotency keys. Nobody reads them here, and their memory is not counted.
            var stateWithoutKeys = state with { Idempotency = IdempotencyLedger.Empty };
            states.Enqueue(new ArchivedState(stateWithoutKeys, addedBytes));
            totalBytes += addedBytes;
            while (HasTooManyStates(state))
            {
                var oldest = states.Dequeue();
                totalBytes -= oldest.AddedBytes;
            }
        }
    }

    // Shards are not compared. Placement counts as changed when assignments change, the history records an event, or a
    // move starts or ends.
    private static bool HasSamePlacement(PlacementSnapshot before, PlacementSnapshot after) =>
        before.AssignmentsEpoch == after.AssignmentsEpoch
        && ReferenceEquals(before.History, after.History)
        && ReferenceEquals(before.MovingShards, after.MovingShards);

    private bool HasTooManyStates(PlacementSnapshot current)
    {
        if (states.Count <= MinStates)
        {
            return false;
        }

        return states.Count > MaxStates || totalBytes > RetainedMemory.GetBudgetBytes(current);
    }

    private sealed record ArchivedState(PlacementSnapshot State, long AddedBytes);
}
