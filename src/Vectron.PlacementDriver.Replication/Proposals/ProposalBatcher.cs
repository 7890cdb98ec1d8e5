using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Diagnostics;
using Vectron.PlacementDriver.Replication.Raft;

namespace Vectron.PlacementDriver.Replication.Proposals;

/// <summary>
/// Implements group commit. It combines the waiting proposals into one batch, keeps a few batches in flight, and
/// retries them during an election. A single write is sent immediately. Under load the batches get larger, because
/// proposals accumulate while the maximum number of batches is in flight.
/// </summary>
/// <remarks>
/// <para>
/// A follower forwards its batches to the leader. It keeps only one small batch of workers' heartbeats in flight,
/// because each batch costs the leader as much as several heartbeats.
/// </para>
/// <para>
/// A batch that has reached the cost of an entry cannot grow, and between distant nodes a few of those per round trip
/// are not enough. So while one is waiting, extra batches start at a fixed pace. They stop while this node is slow to
/// apply what is committed, because reads wait for those entries.
/// </para>
/// </remarks>
internal sealed partial class ProposalBatcher(
    ProposalQueue queue, ProposalRouter router, LeaderMonitor leaderMonitor, Func<long> countUnappliedEntries,
    TimeProvider time, ILogger logger) : IAsyncDisposable
{
    /// <summary>A higher limit would only make the batches smaller.</summary>
    private const int MaxBatchesInFlight = 4;

    /// <summary>Enough for a round trip of a second, at one batch per <see cref="CheckInterval"/>.</summary>
    private const int MaxExtraBatchesInFlight = 100;

    /// <summary>Limits how long one log entry takes to apply, and thus how long it delays later entries.</summary>
    private const int MaxProposalsPerBatch = 2_048;

    /// <summary>
    /// The approximate size limit of a log entry. An entry is sent in one piece and must reach each follower's disk
    /// well within an election timeout. Otherwise any leader that tries to replicate it would lose its leadership.
    /// </summary>
    private const long MaxBytesPerBatch = 4 << 20;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(10);

    // Each batch in flight holds one slot. The send loop takes the slot, and SendAndReleaseSlotAsync returns it.
    private readonly SemaphoreSlim slots = new(MaxBatchesInFlight);
    private readonly SemaphoreSlim extraSlots = new(MaxExtraBatchesInFlight);
    private readonly CancellationTokenSource stopSource = new();
    private Task sendLoop = Task.CompletedTask;

    // The sending of the latest small batch that held only workers' heartbeats. Only the send loop uses this field.
    private Task heartbeatSendTask = Task.CompletedTask;

    public void Start() => sendLoop = Task.Run(() => RunAsync(stopSource.Token));

    /// <summary>Waits until the send loop ends, and throws if it fails. No write could succeed after that.</summary>
    public Task MonitorAsync(CancellationToken cancellationToken) => sendLoop.WaitAsync(cancellationToken);

    /// <summary>
    /// Finishes the waiting proposals, then stops. Proposals that are still waiting when the token is cancelled are
    /// refused.
    /// </summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        queue.Close();
        await using var registration = cancellationToken.UnsafeRegister(_ => stopSource.Cancel(), state: null);
        await sendLoop;
    }

    public async ValueTask DisposeAsync()
    {
        queue.Close();
        await stopSource.CancelAsync();
        await sendLoop;
        stopSource.Dispose();
        slots.Dispose();
        extraSlots.Dispose();
    }

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            while (await queue.WaitAsync(cancellationToken))
            {
                var isForwardingHeartbeats = !heartbeatSendTask.IsCompleted && !router.IsLeader;
                if (isForwardingHeartbeats)
                {
                    await HoldBackWorkerHeartbeatsAsync(cancellationToken);
                }

                await WaitWhileTendingQueueAsync(slots.WaitAsync(cancellationToken), cancellationToken);
                StartNextBatch(slots, cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            LogStoppedWithWaiting(logger, queue.Count);
        }

        Refuse(queue.Dequeue(int.MaxValue), "this node is stopping; try another node");

        // Take every slot, in order to wait for the batches that are still in flight.
        for (var i = 0; i < MaxBatchesInFlight; i++)
        {
            await slots.WaitAsync(CancellationToken.None);
        }

        for (var i = 0; i < MaxExtraBatchesInFlight; i++)
        {
            await extraSlots.WaitAsync(CancellationToken.None);
        }
    }

    // Waits until the previous batch of heartbeats is done. Any other kind of proposal ends the wait early, and the
    // queued heartbeats then go with it.
    private Task HoldBackWorkerHeartbeatsAsync(CancellationToken cancellationToken)
    {
        var doneOrOtherProposal = Task.WhenAny(heartbeatSendTask, queue.WaitForNonHeartbeatAsync());
        return WaitWhileTendingQueueAsync(doneOrOtherProposal.WaitAsync(cancellationToken), cancellationToken);
    }

    // Waits for a task. Meanwhile it refuses proposals that have waited too long for a leader, and starts extra
    // batches. The token must also cancel the awaited task.
    private async Task WaitWhileTendingQueueAsync(Task task, CancellationToken cancellationToken)
    {
        while (!task.IsCompleted)
        {
            await Task.WhenAny(task, Task.Delay(CheckInterval, time, cancellationToken));
            var hasNoLeader = !router.IsLeaderKnown;
            var overdue = queue.DequeueOverdue(pending => hasNoLeader && HasWaitedTooLong(pending));
            Refuse(overdue, router.UnavailableReason);
            if (!task.IsCompleted && NeedsExtraBatch())
            {
                // This returns at once. A cancellation here would lose the slot that the task may get meanwhile.
                await extraSlots.WaitAsync(CancellationToken.None);
                StartNextBatch(extraSlots, cancellationToken);
            }
        }

        await task;
    }

    private bool NeedsExtraBatch()
    {
        var isFullBatchWaiting = queue.Cost > ApplyCost.MaxPerEntry;
        var canKeepUp = extraSlots.CurrentCount > 0 && countUnappliedEntries() == 0;
        return isFullBatchWaiting && router.IsLeaderKnown && canKeepUp;
    }

    private bool HasWaitedTooLong(PendingProposal pending) =>
        LeaderWait.HasExpired(pending.EnqueuedTimestamp, pending.Deadline, time);

    // The send loop has already taken a slot for this batch.
    private void StartNextBatch(SemaphoreSlim slot, CancellationToken cancellationToken)
    {
        var batch = queue.Dequeue(MaxProposalsPerBatch, MaxBytesPerBatch, ApplyCost.MaxPerEntry);
        if (batch.Count == 0)
        {
            slot.Release();
            return;
        }

        var hasOnlyHeartbeats = batch.TrueForAll(static pending => pending.IsWorkerHeartbeat);
        var isSmall = batch.Sum(static pending => pending.Cost) <= ApplyCost.MaxPerEntry / 2;
        var sendTask = SendAndReleaseSlotAsync(batch, slot, cancellationToken);
        if (hasOnlyHeartbeats && isSmall)
        {
            heartbeatSendTask = sendTask;
        }
    }

    private async Task SendAndReleaseSlotAsync(
        List<PendingProposal> batch, SemaphoreSlim slot, CancellationToken cancellationToken)
    {
        try
        {
            ReplicationMetrics.BatchSize.Record(batch.Count);
            ReplicationMetrics.QueueTime.Record(time.GetElapsedTime(batch[0].EnqueuedTimestamp).TotalSeconds);
            using var span = BatchTrace.Start(batch);
            while (batch.Count > 0)
            {
                var result = await router.SendAsync(batch, cancellationToken);
                if (result == SendResult.Applied)
                {
                    // The router has completed the proposals.
                    ReplicationMetrics.Proposals.Add(batch.Count, ReplicationMetrics.Tag("result", "applied"));
                    return;
                }

                if (result == SendResult.Unknown)
                {
                    LogOutcomeUnknown(logger, batch.Count, batch[0].Proposal.Id);
                    FailWithUnknownOutcome(batch);
                    return;
                }

                // Nothing was appended, so it is safe to send the batch again.
                await leaderMonitor.WaitForChangeAsync(RetryDelay, time, cancellationToken);
                KeepOnlyProposalsToRetry(batch);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            Refuse(batch, "this node is stopping; try another node");
        }
        catch (ReplicationException stopped)
        {
            // WaitForChangeAsync throws this when the node is stopping. The last attempt appended nothing, so the
            // callers can safely be told that their writes were refused.
            Refuse(batch, stopped.Message);
        }
#pragma warning disable CA1031 // This task is not awaited, so the failure must reach the callers that wait for the batch.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            LogBatchFailed(logger, failure, batch.Count);
            FailWithUnknownOutcome(batch);
        }
        finally
        {
            slot.Release();
        }
    }

    private static void FailWithUnknownOutcome(List<PendingProposal> batch)
    {
        ReplicationMetrics.Proposals.Add(batch.Count, ReplicationMetrics.Tag("result", "unknown"));
        foreach (var pending in batch)
        {
            pending.Fail(new ReplicationException(
                ReplicationFailure.OutcomeUnknown,
                "leadership changed during the write, or the leader's answer was lost, so the write " +
                "may or may not have been applied: read before you retry, or retry with an idempotency key"));
        }
    }

    private void KeepOnlyProposalsToRetry(List<PendingProposal> batch)
    {
        // Drop the cancelled proposals first, so that they are not counted as refused.
        batch.RemoveAll(pending => pending.IsCompleted);

        // Refusing the overdue proposals completes them too.
        var overdue = batch.FindAll(HasWaitedTooLong);
        Refuse(overdue, router.UnavailableReason);
        batch.RemoveAll(pending => pending.IsCompleted);
    }

    private static void Refuse(List<PendingProposal> batch, string reason)
    {
        ReplicationMetrics.Proposals.Add(batch.Count, ReplicationMetrics.Tag("result", "refused"));
        batch.ForEach(pending => pending.Fail(new ReplicationException(ReplicationFailure.Unavailable, reason)));
    }

    [LoggerMessage(2301, LogLevel.Warning,
        "The outcome of a batch (proposals: {Count}, first: {ProposalId}) is unknown: " +
        "leadership changed before its commit was confirmed, or the leader's answer was lost")]
    private static partial void LogOutcomeUnknown(ILogger logger, int count, Guid proposalId);

    [LoggerMessage(2303, LogLevel.Error, "A batch (proposals: {Count}) failed unexpectedly; its outcome is unknown")]
    private static partial void LogBatchFailed(ILogger logger, Exception failure, int count);

    [LoggerMessage(2302, LogLevel.Warning, "The node is stopping and refuses all waiting proposals ({Count})")]
    private static partial void LogStoppedWithWaiting(ILogger logger, int count);
}
