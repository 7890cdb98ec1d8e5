using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Watching;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.History;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Server.Scheduling;

/// <summary>
/// Keeps recent states in memory, so that an operator can ask about an earlier placement. The states are immutable and
/// share their unchanged parts. The archive is lost when this node restarts.
/// </summary>
/// <param name="replication">The source of the states.</param>
/// <param name="time">The clock.</param>
/// <param name="maxBytes">The memory for earlier states; null for <see cref="RetainedMemory.GetBudgetBytes"/>.</param>
internal sealed class StateArchive(IReplicationHost replication, TimeProvider time, long? maxBytes = null)
    : IScheduledTask
{
    private const int MaxStates = 200;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    // Guards the states, which requests read while the scheduler changes them.
    private readonly Lock sync = new();
    private readonly Queue<EarlierState> earlierStates = [];
    private PlacementSnapshot? lastArchived;

    // Only the scheduler changes these.
    private HistoryEntry? lastArchivedEvent;
    private long totalBytes;
    private long lastCheckTimestamp;

    /// <summary>The estimated memory of the states before the last archived one.</summary>
    public long CountedBytes => Volatile.Read(ref totalBytes);

    /// <summary>
    /// Archives the current state if placement has changed or an event was recorded since the last archived state.
    /// Always returns null, because this task proposes no commands.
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

        PlacementSnapshot? found;
        lock (sync)
        {
            found = lastArchived?.Revision <= revision
                ? lastArchived
                : earlierStates.LastOrDefault(earlier => earlier.State.Revision <= revision)?.State;
        }

        return found is null ? null : found with { History = current.History.UpTo(found.Revision) };
    }

    /// <summary>Returns the oldest revision that is still available.</summary>
    public long GetOldestRevision(PlacementSnapshot current)
    {
        lock (sync)
        {
            return earlierStates.TryPeek(out var oldest) ? oldest.State.Revision : (lastArchived ?? current).Revision;
        }
    }

    private void ArchiveIfChanged(PlacementSnapshot state)
    {
        var lastEvent = state.History.Count == 0 ? null : state.History.Entries[^1];
        var hasNewEvent = !ReferenceEquals(lastEvent, lastArchivedEvent);
        if (lastArchived is not null && !hasNewEvent && HasSamePlacement(lastArchived, state))
        {
            return;
        }

        var earlier = lastArchived is null ? null : new EarlierState(lastArchived, Estimate(lastArchived, state));
        lastArchivedEvent = lastEvent;
        lock (sync)
        {
            lastArchived = RetainedMemory.Trim(state);
            if (earlier is not null)
            {
                earlierStates.Enqueue(earlier);
                totalBytes += earlier.Bytes;
            }

            var budgetBytes = maxBytes ?? RetainedMemory.GetBudgetBytes(state);
            while (earlierStates.Count >= MaxStates || totalBytes > budgetBytes)
            {
                totalBytes -= earlierStates.Dequeue().Bytes;
            }
        }
    }

    // What a state keeps alive beyond its successor. New shards cost it nothing.
    private static long Estimate(PlacementSnapshot state, PlacementSnapshot successor)
    {
        var changes = StateChanges.Between(state, successor);
        var replaced = changes with { Shards = changes.Shards.RemoveAll(change => change.Before is null) };
        return RetainedMemory.Estimate(replaced) + RetainedMemory.EstimateRest(state);
    }

    // Shards are not compared. Placement counts as changed when assignments change, or a move starts or ends.
    private static bool HasSamePlacement(PlacementSnapshot before, PlacementSnapshot after) =>
        before.AssignmentsEpoch == after.AssignmentsEpoch && ReferenceEquals(before.MovingShards, after.MovingShards);

    private sealed record EarlierState(PlacementSnapshot State, long Bytes);
}
