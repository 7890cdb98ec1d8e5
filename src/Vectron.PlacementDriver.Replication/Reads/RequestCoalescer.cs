using System.Diagnostics;

namespace Vectron.PlacementDriver.Replication.Reads;

/// <summary>
/// Lets many callers share one round of work. A result is valid only for callers that arrived before the round began,
/// so a caller always joins the next round, never the running round.
/// </summary>
/// <remarks>
/// <para>A few callers form a batch and await the same task. One work item of the thread pool completes that task and
/// then runs those callers in turn, because scheduling each caller separately would cost as much as serving it.</para>
/// <para>An optional pause between rounds keeps a busy machine from running too many rounds. If the pause is over and
/// no round is running, a new caller starts a round at once.</para>
/// </remarks>
/// <typeparam name="T">The result of a round.</typeparam>
/// <param name="runRound">
/// Does the work of one round. Rounds never overlap. An exception is passed to every caller of the round.
/// </param>
/// <param name="getPause">
/// Returns how long to pause after a round, given the number of callers in that round. If this parameter is null, there
/// are no pauses.
/// </param>
/// <param name="time">The clock for the pause.</param>
/// <param name="requesterTag">
/// The value of the metrics tag asked_by: "here" for this node's own reads, or "followers" for requests from followers.
/// If this parameter is null, no metrics are recorded.
/// </param>
/// <param name="callersThatEndPause">The number of waiting callers that ends a pause early.</param>
internal sealed class RequestCoalescer<T>(
    Func<Task<T>> runRound,
    Func<int, TimeSpan>? getPause = null,
    TimeProvider? time = null,
    string? requesterTag = null,
    int callersThatEndPause = int.MaxValue)
{
    /// <summary>The batch size. It is small, so that a slow caller delays only a few others.</summary>
    private const int CallersPerBatch = 16;

    private readonly KeyValuePair<string, object?> tag = ReplicationMetrics.Tag("asked_by", requesterTag ?? "");

    // All fields below are changed under this lock.
    private readonly Lock sync = new();

    // The callers that wait for the next round. The callers of one batch share one task.
    private List<TaskCompletionSource<T>> nextRoundBatches = [];
    private int waitingCallerCount;

    // The number of callers in the round that started last.
    private int servedCallerCount;

    // PauseAsync creates this source, and JoinAsync completes it to end the pause early.
    private TaskCompletionSource? pauseEndedEarly;

    // Whether RunAsync is running. The first caller starts it, and it ends when no caller is waiting.
    private bool isRunning;

    /// <summary>Returns the result of the first round that starts after this call.</summary>
    /// <param name="cancellationToken">Cancels only this caller's wait, not the round.</param>
    public Task<T> JoinAsync(CancellationToken cancellationToken)
    {
        Task<T> resultTask;
        lock (sync)
        {
            var needsNewBatch = waitingCallerCount % CallersPerBatch == 0;
            waitingCallerCount++;
            if (needsNewBatch)
            {
                // Without RunContinuationsAsynchronously, the callers run on the thread that completes their task.
                nextRoundBatches.Add(new TaskCompletionSource<T>());
            }

            if (waitingCallerCount == callersThatEndPause)
            {
                _ = pauseEndedEarly?.TrySetResult();
            }

            resultTask = nextRoundBatches[^1].Task;
            if (!isRunning)
            {
                isRunning = true;
                _ = RunAsync();
            }
        }

        return cancellationToken.CanBeCanceled ? resultTask.WaitAsync(cancellationToken) : resultTask;
    }

    private async Task RunAsync()
    {
        // Yield first, so that callers that arrive in the meantime share the first round.
        await Task.Yield();
        while (TakeCallersOrStop() is { } batches)
        {
            try
            {
                var startTimestamp = Stopwatch.GetTimestamp();
                var result = await runRound();
                RecordMetrics(startTimestamp);
                CompleteEachOnThreadPool(batches, batch => batch.SetResult(result));
            }
            catch (OperationCanceledException cancelled)
            {
                CompleteEachOnThreadPool(batches, batch => batch.SetCanceled(cancelled.CancellationToken));
            }
#pragma warning disable CA1031 // Any failure of a round goes to the callers that wait for it.
            catch (Exception failure)
#pragma warning restore CA1031
            {
                CompleteEachOnThreadPool(batches, batch => batch.SetException(failure));
            }

            var pauseLength = getPause?.Invoke(servedCallerCount) ?? TimeSpan.Zero;
            if (pauseLength > TimeSpan.Zero)
            {
                await PauseAsync(pauseLength);
            }
        }
    }

    private Task PauseAsync(TimeSpan pauseLength)
    {
        lock (sync)
        {
            if (waitingCallerCount >= callersThatEndPause)
            {
                return Task.CompletedTask;
            }

            pauseEndedEarly = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            var clock = time ?? TimeProvider.System;
            return Task.WhenAny(pauseEndedEarly.Task, Task.Delay(pauseLength, clock));
        }
    }

    private void RecordMetrics(long startTimestamp)
    {
        if (requesterTag is not null)
        {
            ReplicationMetrics.ReadIndexTime.Record(Stopwatch.GetElapsedTime(startTimestamp).TotalSeconds, tag);
            ReplicationMetrics.Reads.Add(servedCallerCount, tag);
        }
    }

    private static void CompleteEachOnThreadPool(
        List<TaskCompletionSource<T>> batches, Action<TaskCompletionSource<T>> complete)
    {
        foreach (var batch in batches)
        {
            ThreadPool.UnsafeQueueUserWorkItem(complete, batch, preferLocal: false);
        }
    }

    private List<TaskCompletionSource<T>>? TakeCallersOrStop()
    {
        lock (sync)
        {
            if (waitingCallerCount == 0)
            {
                isRunning = false;
                return null;
            }

            var batches = nextRoundBatches;
            nextRoundBatches = [];
            (servedCallerCount, waitingCallerCount) = (waitingCallerCount, 0);
            return batches;
        }
    }
}
