using System.Diagnostics;
using System.Threading.Channels;
using Vectron.PlacementDriver.StateMachine.Commands;

namespace Vectron.PlacementDriver.Replication.Proposals;

/// <summary>A bounded first-in, first-out queue of proposals that are waiting to be sent.</summary>
/// <param name="capacity">The maximum number of proposals.</param>
/// <param name="time">The clock.</param>
/// <param name="getCost">Returns a command's <see cref="ApplyCost"/>; null if all commands are free.</param>
internal sealed class ProposalQueue(int capacity, TimeProvider time, Func<Command, long>? getCost = null)
{
    // Synchronous continuations let an idle batcher send a proposal on the caller's thread. Switching threads would
    // take longer than encoding the proposal.
    private readonly Channel<PendingProposal> channel = Channel.CreateBounded<PendingProposal>(
        new BoundedChannelOptions(capacity) { SingleReader = true, AllowSynchronousContinuations = true });

    // Low-priority commands, such as creating a collection, are refused once the queue is half full. That leaves room
    // for heartbeats under overload.
    private readonly int lowPriorityCapacity = Math.Max(1, capacity / 2);

    // The totals of the queued proposals. Enqueue counts a proposal before it writes the proposal to the channel.
    private long queuedBytes;
    private long queuedCost;
    private int nonHeartbeatCount;

    // WaitForNonHeartbeatAsync replaces this source, and Enqueue completes it.
    private TaskCompletionSource nonHeartbeatArrived = new();

    private volatile bool isClosed;

    /// <summary>The maximum total encoded size of the queued proposals. A single proposal may be larger.</summary>
    public const long ByteCapacity = 256 << 20;

    public int Count => channel.Reader.Count;

    /// <summary>The total <see cref="ApplyCost"/> of the queued proposals.</summary>
    public long Cost => Volatile.Read(ref queuedCost);

    /// <summary>The maximum number of queued proposals.</summary>
    public int Capacity => capacity;

    /// <summary>Adds a proposal without a trace or a deadline.</summary>
    /// <exception cref="ReplicationException">The queue is full, or closed because the node is stopping.</exception>
    public PendingProposal Enqueue(Proposal proposal, CancellationToken cancellationToken) =>
        Enqueue(proposal, traceSpan: null, DateTime.MaxValue, cancellationToken);

    /// <summary>Adds a proposal.</summary>
    /// <param name="proposal">The proposal.</param>
    /// <param name="traceSpan">The trace span of the write.</param>
    /// <param name="deadline">The UTC time at which the caller stops waiting.</param>
    /// <param name="cancellationToken">Stops waiting for the outcome.</param>
    /// <exception cref="ReplicationException">The queue is full, or closed because the node is stopping.</exception>
    public PendingProposal Enqueue(Proposal proposal, Activity? traceSpan, DateTime deadline, CancellationToken cancellationToken)
    {
        ThrowIfNoRoomForLowPriority(proposal);
        var pending = new PendingProposal(proposal, time.GetTimestamp(), cancellationToken)
        {
            TraceSpan = traceSpan,
            Deadline = deadline,
            Cost = getCost?.Invoke(proposal.Command) ?? 0,
        };

        var totalBytes = AddToTotals(pending);
        var isOnlyProposal = totalBytes == pending.EstimatedBytes;
        if (totalBytes > ByteCapacity && !isOnlyProposal)
        {
            throw Reject(pending, $"{ByteCapacity >> 20} MiB of writes are already waiting; try again later");
        }

        if (!channel.Writer.TryWrite(pending))
        {
            throw Reject(
                pending, $"the write queue is full (queued writes: {capacity}); try again later or raise -max-queue");
        }

        if (!pending.IsWorkerHeartbeat)
        {
            _ = Volatile.Read(ref nonHeartbeatArrived).TrySetResult();
        }

        return pending;
    }

    private void ThrowIfNoRoomForLowPriority(Proposal proposal)
    {
        var lacksRoom = Count >= lowPriorityCapacity && proposal.Command.IsLowPriority();

        // If the queue is closed, Enqueue goes on and fails with "this node is stopping" instead.
        if (lacksRoom && !isClosed)
        {
            ReplicationMetrics.QueueFullRejections.Add(1);
            throw new ReplicationException(
                ReplicationFailure.Overloaded,
                $"the write queue is half full (queued writes: {lowPriorityCapacity}), " +
                "and the rest is reserved for heartbeats and registrations; try again later or raise -max-queue");
        }
    }

    // Discards a proposal that was counted but not queued, and returns the error for its caller.
    private ReplicationException Reject(PendingProposal pending, string overloadMessage)
    {
        SubtractFromTotals(pending);
        pending.Dispose();
        if (channel.Reader.Completion.IsCompleted || isClosed)
        {
            return new ReplicationException(ReplicationFailure.Unavailable, "this node is stopping; try another node");
        }

        ReplicationMetrics.QueueFullRejections.Add(1);
        return new ReplicationException(ReplicationFailure.Overloaded, overloadMessage);
    }

    /// <summary>Stops accepting proposals. Proposals that are already queued can still be dequeued.</summary>
    public void Close()
    {
        isClosed = true;
        channel.Writer.TryComplete();
    }

    /// <summary>Waits until a proposal is available; returns false once the queue is closed and empty.</summary>
    public ValueTask<bool> WaitAsync(CancellationToken cancellationToken) =>
        channel.Reader.WaitToReadAsync(cancellationToken);

    /// <summary>
    /// Waits until the queue contains a proposal other than a worker's heartbeat. Until then, a follower may hold back
    /// the queued heartbeats while its previous batch is unanswered.
    /// </summary>
    public Task WaitForNonHeartbeatAsync()
    {
        // Publish the source before reading the count, so that a proposal that arrives meanwhile is not missed.
        var source = new TaskCompletionSource();
        Interlocked.Exchange(ref nonHeartbeatArrived, source);
        if (Volatile.Read(ref nonHeartbeatCount) > 0)
        {
            _ = source.TrySetResult();
        }

        return source.Task;
    }

    /// <summary>Dequeues proposals in order, skipping those whose callers have stopped waiting.</summary>
    /// <param name="maxCount">The maximum number of proposals to take.</param>
    /// <param name="maxBytes">The maximum total size in bytes; the first proposal alone may exceed this.</param>
    /// <param name="maxCost">The maximum total cost; the first proposal alone may exceed this too.</param>
    public List<PendingProposal> Dequeue(int maxCount, long maxBytes = long.MaxValue, long maxCost = long.MaxValue)
    {
        var batch = new List<PendingProposal>(Math.Min(maxCount, Count));
        var bytes = 0L;
        var cost = 0L;
        while (batch.Count < maxCount && channel.Reader.TryPeek(out var next))
        {
            if (!IsCancelled(next))
            {
                bytes += next.EstimatedBytes;
                cost += next.Cost;
                var exceedsLimit = bytes > maxBytes || cost > maxCost;
                if (exceedsLimit && batch.Count > 0)
                {
                    break;
                }

                batch.Add(next);
            }

            RemoveHead();
        }

        return batch;
    }

    /// <summary>
    /// Removes cancelled and overdue proposals from the head of the queue, to free their capacity. Returns the overdue
    /// proposals.
    /// </summary>
    public List<PendingProposal> DequeueOverdue(Predicate<PendingProposal> isOverdue)
    {
        var overdue = new List<PendingProposal>();
        while (channel.Reader.TryPeek(out var head))
        {
            var shouldRemove = IsCancelled(head) || isOverdue(head);
            if (!shouldRemove)
            {
                break;
            }

            // Check again, because the caller may cancel at any moment. A cancelled proposal needs no refusal.
            if (!IsCancelled(head))
            {
                overdue.Add(head);
            }

            RemoveHead();
        }

        return overdue;
    }

    // A queued proposal is completed only if its caller has cancelled it, so nobody waits for its answer.
    private static bool IsCancelled(PendingProposal queued) => queued.IsCompleted;

    private void RemoveHead()
    {
        if (channel.Reader.TryRead(out var head))
        {
            SubtractFromTotals(head);
        }
    }

    // Returns the new total of bytes.
    private long AddToTotals(PendingProposal pending)
    {
        var totalBytes = Interlocked.Add(ref queuedBytes, pending.EstimatedBytes);
        Interlocked.Add(ref queuedCost, pending.Cost);
        if (!pending.IsWorkerHeartbeat)
        {
            Interlocked.Increment(ref nonHeartbeatCount);
        }

        return totalBytes;
    }

    private void SubtractFromTotals(PendingProposal pending)
    {
        Interlocked.Add(ref queuedBytes, -pending.EstimatedBytes);
        Interlocked.Add(ref queuedCost, -pending.Cost);
        if (!pending.IsWorkerHeartbeat)
        {
            Interlocked.Decrement(ref nonHeartbeatCount);
        }
    }
}
