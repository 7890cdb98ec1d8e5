using System.Diagnostics;

namespace Vectron.PlacementDriver.Replication.Reads;

/// <summary>
/// Lets many callers share one round of work. A result is valid only for callers that arrived before the round began,
/// so a caller always joins the next round, never the running round.
/// </summary>
/// <remarks>
/// Callers resume in batches, one batch per thread, because scheduling each caller separately would cost as much as the
/// answer itself. An optional pause between rounds keeps a busy machine from running too many rounds. A caller that
/// arrives after the pause starts a round at once.
/// </remarks>
/// <typeparam name="T">The result of a round.</typeparam>
/// <param name="round">
/// Does the work of one round. Rounds never overlap. An exception is passed to every caller of the round.
/// </param>
/// <param name="pause">
/// Returns the pause after a round, given the number of callers that it served; null for no pause.
/// </param>
/// <param name="time">The clock for the pause.</param>
/// <param name="askedBy">
/// The value of the asked_by metrics tag, "here" or "followers"; null to record no metrics.
/// </param>
/// <param name="crowd">The number of waiting callers that ends a pause early.</param>
internal sealed class RequestCoalescer<T>(
    Func<Task<T>> round, Func<int, TimeSpan>? pause = null, TimeProvider? time = null, string? askedBy = null, int crowd = int.MaxValue)
{
    /// <summary>Kept small, so that a slow caller delays only a few others.</summary>
    private const int CallersPerBatch = 16;

    private readonly Lock gate = new();
    private readonly KeyValuePair<string, object?> tag = ReplicationMetrics.Tag("asked_by", askedBy ?? "");
    private List<TaskCompletionSource<T>> next = [];
    private TaskCompletionSource? thresholdReached;
    private int callers;
    private int served;
    private bool running;

    /// <summary>Returns the result of the first round that starts after this call.</summary>
    /// <param name="cancellationToken">Cancels only this caller's wait, not the round.</param>
    public Task<T> JoinAsync(CancellationToken cancellationToken)
    {
        Task<T> joined;
        lock (gate)
        {
            if (callers++ % CallersPerBatch == 0)
            {
                next.Add(new TaskCompletionSource<T>());
            }

            if (callers == crowd)
            {
                _ = thresholdReached?.TrySetResult();
            }

            joined = next[^1].Task;
            if (!running)
            {
                running = true;
                _ = RunAsync();
            }
        }

        return cancellationToken.CanBeCanceled ? joined.WaitAsync(cancellationToken) : joined;
    }

    private async Task RunAsync()
    {
        // Leave the caller's stack, so that callers that arrive meanwhile share the first round.
        await Task.Yield();
        while (DequeueCallers() is { } batches)
        {
            try
            {
                var began = Stopwatch.GetTimestamp();
                var answer = await round();
                RecordMetrics(began);
                Complete(batches, batch => batch.SetResult(answer));
            }
            catch (OperationCanceledException cancelled)
            {
                Complete(batches, batch => batch.SetCanceled(cancelled.CancellationToken));
            }
#pragma warning disable CA1031 // Any failure of a round goes to the callers that wait for it.
            catch (Exception failure)
#pragma warning restore CA1031
            {
                Complete(batches, batch => batch.SetException(failure));
            }

            if (pause?.Invoke(served) is { Ticks: > 0 } pauseLength)
            {
                await PauseAsync(pauseLength);
            }
        }
    }

    private Task PauseAsync(TimeSpan pauseLength)
    {
        lock (gate)
        {
            if (callers >= crowd)
            {
                return Task.CompletedTask;
            }

            thresholdReached = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return Task.WhenAny(thresholdReached.Task, Task.Delay(pauseLength, time ?? TimeProvider.System));
        }
    }

    private void RecordMetrics(long began)
    {
        if (askedBy is not null)
        {
            ReplicationMetrics.ReadIndexTime.Record(Stopwatch.GetElapsedTime(began).TotalSeconds, tag);
            ReplicationMetrics.Reads.Add(served, tag);
        }
    }

    private static void Complete(List<TaskCompletionSource<T>> batches, Action<TaskCompletionSource<T>> complete)
    {
        foreach (var batch in batches)
        {
            ThreadPool.UnsafeQueueUserWorkItem(complete, batch, preferLocal: false);
        }
    }

    private List<TaskCompletionSource<T>>? DequeueCallers()
    {
        lock (gate)
        {
            running = callers > 0;
            if (!running)
            {
                return null;
            }

            var batches = next;
            next = [];
            (served, callers) = (callers, 0);
            return batches;
        }
    }
}
