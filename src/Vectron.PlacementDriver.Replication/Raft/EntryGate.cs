namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// Counts the log entries in flight. When the gate is closed, those entries finish, but no new entries start. A
/// leadership transfer closes the gate to hold back new entries, which can then safely be sent to the next leader.
/// </summary>
internal sealed class EntryGate
{
    private readonly Lock sync = new();
    private int inFlightCount;

    // Null while the gate is open. While the gate is closed, it completes when no entry is in flight.
    private TaskCompletionSource? drainCompletion;

    /// <summary>
    /// Call this before appending an entry. If it returns false, do not append. If it returns true, call
    /// <see cref="Leave"/> afterwards.
    /// </summary>
    public bool TryEnter()
    {
        lock (sync)
        {
            var isClosed = drainCompletion is not null;
            if (isClosed)
            {
                return false;
            }

            inFlightCount++;
            return true;
        }
    }

    /// <summary>Call this after an entry was applied or abandoned.</summary>
    public void Leave()
    {
        lock (sync)
        {
            inFlightCount--;
            if (inFlightCount == 0)
            {
                _ = drainCompletion?.TrySetResult();
            }
        }
    }

    /// <summary>
    /// Admits no more entries until <see cref="Open"/>. The task completes when no entry is in flight.
    /// </summary>
    public Task CloseAsync()
    {
        lock (sync)
        {
            drainCompletion ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            if (inFlightCount == 0)
            {
                _ = drainCompletion.TrySetResult();
            }

            return drainCompletion.Task;
        }
    }

    /// <summary>Admits entries again.</summary>
    public void Open()
    {
        lock (sync)
        {
            drainCompletion = null;
        }
    }
}
