using System.Buffers;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>
/// Applies committed entries to the state machine in order, and wakes the callers that wait for those entries. This
/// class has no thread of its own: a thread that calls <see cref="Signal"/> does the work, unless another thread is
/// already doing it.
/// </summary>
/// <param name="stateMachine">The state machine, already restored.</param>
/// <param name="findCommittedEntry">
/// Returns the entry at an index if that entry is committed and on this node's disk. Otherwise it returns null.
/// </param>
/// <param name="onApplied">Called with the last index that was applied.</param>
#pragma warning disable CA1001 // The semaphore is never disposed: late signals may still use it, and it holds no handle.
internal sealed class LogApplier(ReplicatedStateMachine stateMachine, Func<long, LogEntry?> findCommittedEntry, Action<long> onApplied)
#pragma warning restore CA1001
{
    // Held while entries are applied, or while a snapshot is installed or written. Its holder changes appliedIndex.
    private readonly SemaphoreSlim applyLock = new(1);

    // The list is also the lock for changes to itself and to stopError.
    private readonly List<Waiter> waiters = [];
    private readonly TaskCompletionSource<Exception> failed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // The first reason to stop applying. It is never cleared.
    private volatile Exception? stopError;

    // Counts the calls of Signal, so that the apply loop notices those that found applyLock taken.
    private long signalCount;
    private long appliedIndex = stateMachine.AppliedIndex;

    /// <summary>The index of the last entry that was applied to the state.</summary>
    public long AppliedIndex => Volatile.Read(ref appliedIndex);

    /// <summary>Completes with the first error.</summary>
    public Task<Exception> Failed => failed.Task;

    /// <summary>Whether applying has stopped, because of an error or because the log was closed.</summary>
    public bool IsStopped => stopError is not null;

    /// <summary>Throws if applying has stopped.</summary>
    /// <exception cref="IOException">The log or the state machine has failed, or was closed.</exception>
    public void ThrowIfStopped()
    {
        if (stopError is { } error)
        {
            throw WrapFailure(error);
        }
    }

    /// <summary>
    /// Applies the committed entries. If another thread is already applying, that thread applies the new entries too.
    /// </summary>
    /// <param name="mustReturnSoon">Whether the caller applies only one entry, and the thread pool the rest.</param>
    public void Signal(bool mustReturnSoon = false)
    {
        _ = Interlocked.Increment(ref signalCount);
        if (TryTakeApplyLock())
        {
            _ = RunApplyLoopAsync(mustReturnSoon);
        }
    }

    /// <summary>Runs an action, such as installing or writing a snapshot, while no entry is being applied.</summary>
    public async ValueTask RunWhilePausedAsync(Func<ValueTask> action, CancellationToken cancellationToken)
    {
        await applyLock.WaitAsync(cancellationToken);
        try
        {
            await action();
            Volatile.Write(ref appliedIndex, stateMachine.AppliedIndex);
        }
        finally
        {
            _ = applyLock.Release();

            // Signals during the pause could not take the lock, so their entries are still to be applied.
            Signal();
        }

        CompleteWaiters();
    }

    /// <summary>Waits until an entry is applied.</summary>
    public ValueTask WaitAsync(long index, CancellationToken cancellationToken)
    {
        Waiter waiter;
        lock (waiters)
        {
            if (stopError is { } error)
            {
                return ValueTask.FromException(WrapFailure(error));
            }

            if (AppliedIndex >= index)
            {
                return ValueTask.CompletedTask;
            }

            waiter = new Waiter(index);
            waiters.Add(waiter);
        }

        return new ValueTask(WaitUnlessCancelledAsync(waiter, cancellationToken));
    }

    /// <summary>Stops applying, and fails all current and future waiters.</summary>
    public void Fail(Exception error)
    {
        Stop(error);

        // Report the first reason to stop, because this error may be only its consequence. For example, a write after
        // CloseAsync throws an IOException although the disk is fine.
        _ = failed.TrySetResult(stopError!);
    }

    /// <summary>Stops applying, and waits for the entry in progress.</summary>
    public async Task CloseAsync()
    {
        Stop(new ObjectDisposedException(nameof(SegmentLog)));
        await applyLock.WaitAsync(); // The lock is never released, so nothing is applied afterwards.
    }

    private bool TryTakeApplyLock() => applyLock.Wait(millisecondsTimeout: 0);

    // The caller must have taken applyLock, which this method releases.
    private async Task RunApplyLoopAsync(bool mustReturnSoon)
    {
        var firstIndex = AppliedIndex + 1;
        while (true)
        {
            var handledSignalCount = Volatile.Read(ref signalCount);
            try
            {
                while (FindNextEntryToApply() is { } entry)
                {
                    // A backlog can last for seconds, so callers do not wait for its end.
                    CompleteWaitersOnThreadPool();
                    var index = AppliedIndex + 1;
                    if (mustReturnSoon && index > firstIndex)
                    {
                        mustReturnSoon = false;
                        await Task.Yield();
                    }

                    var payload = new ReadOnlySequence<byte>(entry.Payload);
                    await stateMachine.ApplyAsync(entry, index, payload, entry.Context, CancellationToken.None);
                    entry.Context = null; // The entry stays in the log, but what its proposer attached can be freed.
                    Volatile.Write(ref appliedIndex, index);
                }

                onApplied(AppliedIndex);
            }
#pragma warning disable CA1031 // Any exception here must stop the node.
            catch (Exception e)
#pragma warning restore CA1031
            {
                Fail(e);
            }

            // Release applyLock first, because the waiters continue on this thread.
            _ = applyLock.Release();
            CompleteWaiters();

            // A signal that arrived during this pass could not take the lock, so it needs another pass.
            var needsAnotherPass = !IsStopped && Volatile.Read(ref signalCount) != handledSignalCount;
            if (!needsAnotherPass)
            {
                return;
            }

            if (!TryTakeApplyLock())
            {
                return; // The lock's new holder takes over.
            }
        }
    }

    private LogEntry? FindNextEntryToApply() => IsStopped ? null : findCommittedEntry(AppliedIndex + 1);

    private void CompleteWaiters()
    {
        if (TakeReadyWaiters() is { } readyWaiters)
        {
            Complete(readyWaiters);
        }
    }

    private void CompleteWaitersOnThreadPool()
    {
        if (TakeReadyWaiters() is { } readyWaiters)
        {
            _ = ThreadPool.UnsafeQueueUserWorkItem(Complete, readyWaiters, preferLocal: false);
        }
    }

    private List<Waiter>? TakeReadyWaiters()
    {
        List<Waiter>? readyWaiters = null;
        lock (waiters)
        {
            for (var i = waiters.Count - 1; i >= 0; i--)
            {
                if (waiters[i].Index <= AppliedIndex)
                {
                    readyWaiters ??= [];
                    readyWaiters.Add(waiters[i]);
                    waiters.RemoveAt(i);
                }
            }
        }

        return readyWaiters;
    }

    private static void Complete(List<Waiter> readyWaiters)
    {
        foreach (var waiter in readyWaiters)
        {
            _ = waiter.TrySetResult();
        }
    }

    private void Stop(Exception error)
    {
        Waiter[] pendingWaiters;
        lock (waiters)
        {
            stopError ??= error;
            pendingWaiters = [.. waiters];
            waiters.Clear();
        }

        foreach (var waiter in pendingWaiters)
        {
            _ = waiter.TrySetException(WrapFailure(error));
        }
    }

    private static IOException WrapFailure(Exception error) =>
        new($"the log or the state machine failed: {error.Message}", error);

    private async Task WaitUnlessCancelledAsync(Waiter waiter, CancellationToken cancellationToken)
    {
        await using var registration =
            cancellationToken.UnsafeRegister((_, token) => CancelWaiter(waiter, token), state: null);
        await waiter.Task;
    }

    private void CancelWaiter(Waiter waiter, CancellationToken cancellationToken)
    {
        lock (waiters)
        {
            _ = waiters.Remove(waiter);
        }

        _ = waiter.TrySetCanceled(cancellationToken);
    }

    private sealed class Waiter(long index) : TaskCompletionSource
    {
        public long Index => index;
    }
}
