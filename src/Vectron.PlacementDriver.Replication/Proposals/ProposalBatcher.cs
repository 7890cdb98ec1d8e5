using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Diagnostics;
using Vectron.PlacementDriver.Replication.Raft;

namespace Vectron.PlacementDriver.Replication.Proposals;

/// <summary>
/// Group commit: combines the waiting proposals into one batch, keeps a few batches in flight, and waits out elections. A
/// single write is sent at once. Under load the batches grow by themselves, because a batch is sent only when a slot is free.
/// </summary>
/// <remarks>
/// A follower keeps only one batch of heartbeats in flight, because each batch costs the leader as much as several heartbeats.
/// Any other proposal is sent at once, together with the waiting heartbeats.
/// </remarks>
internal sealed partial class ProposalBatcher(
    ProposalQueue queue, ProposalRoute route, LeaderMonitor leaders, TimeProvider time, ILogger logger) : IAsyncDisposable
{
    /// <summary>Batches in flight at once. More would gain nothing: the log writes them one after the other.</summary>
    private const int MaxInFlight = 4;

    /// <summary>Commands per entry. Limits how long applying one entry delays others.</summary>
    private const int MaxPerBatch = 2_048;

    /// <summary>
    /// Approximate bytes per entry. An entry goes to each follower in one piece and must reach its disk well within an
    /// election timeout. Otherwise every leader that has this entry would lose its leadership.
    /// </summary>
    private const long MaxBytesPerBatch = 4 << 20;

    /// <summary>How long a call waits for a leader before it fails.</summary>
    public static readonly TimeSpan LeaderWait = TimeSpan.FromSeconds(5);

    // Leaves time for the answer to reach the caller before the caller's deadline. Otherwise the caller would never
    // learn why the call failed. If the caller's timeout is under twice this margin, the wait is half the timeout.
    private static readonly TimeSpan ResponseMargin = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(20);

    private readonly SemaphoreSlim slots = new(MaxInFlight);
    private readonly CancellationTokenSource stopping = new();
    private Task loop = Task.CompletedTask;
    private Task heartbeatSend = Task.CompletedTask;

    /// <summary>Whether a caller has waited long enough for a leader.</summary>
    /// <param name="began">When the wait began, as a timestamp of <paramref name="time"/>.</param>
    /// <param name="deadline">When the caller stops waiting, UTC.</param>
    /// <param name="time">The clock.</param>
    public static bool IsOverdue(long began, DateTime deadline, TimeProvider time) =>
        time.GetElapsedTime(began) is var waited && (waited > LeaderWait
            || (deadline - time.GetUtcNow().UtcDateTime is var remaining && remaining < ResponseMargin && remaining <= waited));

    public void Start() => loop = Task.Run(() => RunAsync(stopping.Token));

    /// <summary>
    /// Finishes the waiting proposals, then stops. Proposals that are still waiting when the token is cancelled are
    /// refused.
    /// </summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        queue.Close();
        await using var registration = cancellationToken.UnsafeRegister(static state => ((CancellationTokenSource)state!).Cancel(), stopping);
        await loop;
    }

    public async ValueTask DisposeAsync()
    {
        queue.Close();
        await stopping.CancelAsync();
        await loop;
        stopping.Dispose();
        slots.Dispose();
    }

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            while (await queue.WaitAsync(cancellationToken))
            {
                if (!heartbeatSend.IsCompleted && !route.IsLocal)
                {
                    await WaitForAsync(Task.WhenAny(heartbeatSend, queue.WaitForUrgentAsync()).WaitAsync(cancellationToken), cancellationToken);
                }

                await WaitForAsync(slots.WaitAsync(cancellationToken), cancellationToken);
                var batch = queue.Dequeue(MaxPerBatch, MaxBytesPerBatch);
                if (batch.Count == 0)
                {
                    slots.Release();
                    continue;
                }

                var isUrgent = batch.Exists(static pending => pending.IsUrgent);
                var sending = SendAsync(batch, cancellationToken);
                heartbeatSend = isUrgent ? heartbeatSend : sending;
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            LogStoppedWithWaiting(logger, queue.Count);
        }

        Refuse(queue.Dequeue(int.MaxValue), "this node is stopping; try another node");
        for (var i = 0; i < MaxInFlight; i++)
        {
            await slots.WaitAsync(CancellationToken.None);
        }
    }

    // Waits for a task, and meanwhile refuses proposals that have waited too long for a leader. The token must also
    // cancel the awaited task.
    private async Task WaitForAsync(Task task, CancellationToken cancellationToken)
    {
        while (!task.IsCompleted)
        {
            await Task.WhenAny(task, Task.Delay(RetryDelay, time, cancellationToken));
            var hasNoLeader = !route.IsLeaderKnown;
            Refuse(queue.DequeueOverdue(pending => hasNoLeader && IsOverdue(pending.EnqueuedAt, pending.Deadline, time)), route.UnavailableReason);
        }

        await task;
    }

    private async Task SendAsync(List<PendingProposal> batch, CancellationToken cancellationToken)
    {
        ReplicationMetrics.BatchSize.Record(batch.Count);
        ReplicationMetrics.QueueTime.Record(time.GetElapsedTime(batch[0].EnqueuedAt).TotalSeconds);
        using var span = BatchTrace.Start(batch);
        try
        {
            while (batch.Count > 0 && await SendOnceAsync(batch, cancellationToken))
            {
                await leaders.WaitAsync(RetryDelay, time, cancellationToken);
                batch.RemoveAll(pending => pending.IsCompleted);
                RefuseOverdue(batch);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            Refuse(batch, "this node is stopping; try another node");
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
            slots.Release();
        }
    }

    /// <summary>Sends a batch; true when nothing was appended and another attempt is safe.</summary>
    private async Task<bool> SendOnceAsync(List<PendingProposal> batch, CancellationToken cancellationToken)
    {
        switch (await route.SendAsync(batch, cancellationToken))
        {
            case SendResult.NotAppended:
                return true;
            case SendResult.Unknown:
                LogOutcomeUnknown(logger, batch.Count, batch[0].Proposal.Id);
                FailWithUnknownOutcome(batch);
                return false;
            default:
                ReplicationMetrics.Proposals.Add(batch.Count, ReplicationMetrics.Tag("result", "applied"));
                return false;
        }
    }

    private static void FailWithUnknownOutcome(List<PendingProposal> batch)
    {
        ReplicationMetrics.Proposals.Add(batch.Count, ReplicationMetrics.Tag("result", "unknown"));
        batch.ForEach(static pending => pending.Fail(new ReplicationException(
            ReplicationFailure.OutcomeUnknown,
            "leadership changed during the write, so it may or may not have been applied: read before " +
            "you retry, or retry with an idempotency key")));
    }

    private void RefuseOverdue(List<PendingProposal> batch)
    {
        var overdue = batch.FindAll(pending => IsOverdue(pending.EnqueuedAt, pending.Deadline, time));
        Refuse(overdue, route.UnavailableReason);
        batch.RemoveAll(pending => pending.IsCompleted);
    }

    private static void Refuse(List<PendingProposal> batch, string reason)
    {
        ReplicationMetrics.Proposals.Add(batch.Count, ReplicationMetrics.Tag("result", "refused"));
        batch.ForEach(pending => pending.Fail(new ReplicationException(ReplicationFailure.Unavailable, reason)));
    }

    [LoggerMessage(2301, LogLevel.Warning,
        "The outcome of {Count} proposals (starting with {ProposalId}) is unknown: leadership changed before their commit was confirmed")]
    private static partial void LogOutcomeUnknown(ILogger logger, int count, Guid proposalId);

    [LoggerMessage(2303, LogLevel.Error, "A batch of {Count} proposals failed unexpectedly; its outcome is unknown")]
    private static partial void LogBatchFailed(ILogger logger, Exception failure, int count);

    [LoggerMessage(2302, LogLevel.Warning, "Stopping: {Count} waiting proposals are refused")]
    private static partial void LogStoppedWithWaiting(ILogger logger, int count);
}
