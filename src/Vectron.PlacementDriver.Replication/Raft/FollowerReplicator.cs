using Microsoft.Extensions.Logging;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// Sends the leader's new entries to one member as they are appended. If the member answers quickly, only one request
/// with entries is in flight, and new entries are batched into the next request. If the member answers slowly, a
/// request is sent every <see cref="MaxBatchDelay"/>.
/// </summary>
/// <remarks>
/// <see cref="Wake"/> is called when the log or its commit index grows, and when a request completes. It starts the
/// <em>send loop</em>, which sends whatever is due and then ends. Only one send loop runs at a time.
/// </remarks>
internal sealed class FollowerReplicator : IDisposable
{
    /// <summary>How long an entry waits for responses to earlier requests before it is sent anyway.</summary>
    public static readonly TimeSpan MaxBatchDelay = TimeSpan.FromMilliseconds(1);

    // Limit the requests in flight to a slow or silent member. DotNext's heartbeats queue behind them and must be
    // answered well within an election timeout.
    private const int MaxRequestsInFlight = 64;
    private const long MaxBytesInFlight = 256 << 10;

    private readonly IRaftEngine engine;
    private readonly TimeProvider time;
    private readonly ILogger logger;
    private readonly ITimer delayTimer;
    private readonly CancellationTokenSource stopSource;
    private readonly CancellationToken stopToken;

    // The calls to Wake that are not handled yet. The send loop runs while there are any.
    private int pendingWakeups;

    // When the send loop last sent a request.
    private long lastSentTimestamp;

    // A new commit index is held back briefly, so that the next entry can carry it. This is the newest such index.
    private (long Index, long FirstSeenTimestamp) heldBackCommit;

    // The index that the member is waiting to apply. While it waits, a commit index is sent without delay even if no
    // entry carries it. OnMemberAwaits writes this field, and the send loop reads it.
    private long awaitedIndex;

    // The send loop sets this flag when it starts the delay timer. The timer clears the flag when it fires.
    private bool isTimerSet;

    /// <summary>
    /// Creates a replicator for one member. The replicator sends requests only while this node is the leader and the
    /// member's log is known to match the leader's.
    /// </summary>
    public FollowerReplicator(AppendSender sender, IRaftEngine engine, TimeProvider time, ILogger logger)
    {
        Sender = sender;
        this.engine = engine;
        this.time = time;
        this.logger = logger;
        stopSource = CancellationTokenSource.CreateLinkedTokenSource(engine.Lifetime);
        stopToken = stopSource.Token;
        delayTimer = time.CreateTimer(
            _ => OnTimer(), state: null, dueTime: Timeout.InfiniteTimeSpan, period: Timeout.InfiniteTimeSpan);
    }

    private enum NextStep
    {
        // There is nothing to send, or nothing may be sent now.
        WaitForWakeup,
        WaitForTimer,
        Send,
    }

    /// <summary>Sends the append requests.</summary>
    public AppendSender Sender { get; }

    /// <summary>Signals that there may be something to send. Never waits for the member.</summary>
    public void Wake()
    {
        var isFirstWakeup = Interlocked.Increment(ref pendingWakeups) == 1;
        if (isFirstWakeup)
        {
            _ = RunSendLoopAsync();
        }
    }

    /// <summary>
    /// Records that the member is waiting to apply the entry at <paramref name="index"/>, and wakes the send loop to
    /// send the commit index. Does nothing if the member has already been told that this entry is committed.
    /// </summary>
    public void OnMemberAwaits(long index)
    {
        var isAlreadySent = index <= Sender.SentCommitIndex;
        var isAlreadyAwaited = index <= Volatile.Read(ref awaitedIndex);
        if (isAlreadySent || isAlreadyAwaited)
        {
            return;
        }

        Volatile.Write(ref awaitedIndex, index);
        Wake();
    }

    /// <inheritdoc />
    public void Dispose()
    {
        delayTimer.Dispose();
        stopSource.Cancel();
        stopSource.Dispose();
    }

    private void OnTimer()
    {
        Volatile.Write(ref isTimerSet, false);
        Wake();
    }

    // The loop repeats if more wake-ups arrive while it sends.
    private async Task RunSendLoopAsync()
    {
        int remainingWakeups;
        do
        {
            var handledWakeups = Volatile.Read(ref pendingWakeups);
            await SendDueRequestsAsync();
            remainingWakeups = Interlocked.Add(ref pendingWakeups, -handledWakeups);
        }
        while (remainingWakeups > 0);
    }

    private async Task SendDueRequestsAsync()
    {
        try
        {
            while (true)
            {
                var lastLedTerm = engine.LeadershipTerm;
                var step = ChooseNextStep(lastLedTerm);
                if (step == NextStep.WaitForWakeup)
                {
                    return;
                }

                if (step == NextStep.WaitForTimer)
                {
                    EnsureTimerIsSet();
                    return;
                }

                lastSentTimestamp = time.GetTimestamp();
                await Sender.PushNewEntriesAsync(engine, lastLedTerm, stopToken);
            }
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            // The node is stopping, or the member was removed.
        }
#pragma warning disable CA1031 // This task is not awaited, and DotNext's replication rounds send any missing entries.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            // Log that sending new entries to the follower failed.
            ConsensusLog.FeedFailed(logger, failure);
        }
    }

    private NextStep ChooseNextStep(long lastLedTerm)
    {
        // The current term can move on before DotNext cancels the leadership token, so check both.
        var isStillLeader = engine.Term == lastLedTerm && !engine.LeadershipToken.IsCancellationRequested;
        if (!isStillLeader)
        {
            return NextStep.WaitForWakeup;
        }

        // The member has a sent index only while its log is known to match the leader's log.
        if (Sender.GetSentIndex(lastLedTerm) is not { } sentIndex)
        {
            return NextStep.WaitForWakeup;
        }

        if (Sender.RequestsInFlight >= MaxRequestsInFlight || Sender.BytesInFlight >= MaxBytesInFlight)
        {
            return NextStep.WaitForWakeup;
        }

        var hasUnsentEntries = sentIndex < engine.LastIndex;
        return hasUnsentEntries ? ChooseStepForEntries() : ChooseStepForCommitIndex();
    }

    // New entries wait only for earlier requests that carry entries. They need not wait for heartbeats or commit
    // updates, because those are answered at once.
    private NextStep ChooseStepForEntries()
    {
        if (Sender.RequestsWithEntriesInFlight == 0)
        {
            return NextStep.Send;
        }

        return ChooseStepByDelaySince(lastSentTimestamp);
    }

    // The next entry normally carries the commit index. If no entry follows soon, send the index alone. Waiting for the
    // next heartbeat would delay the watchers on that member.
    private NextStep ChooseStepForCommitIndex()
    {
        var index = engine.CommitIndex;
        if (index <= Sender.SentCommitIndex)
        {
            return NextStep.WaitForWakeup;
        }

        var isMemberWaiting = Volatile.Read(ref awaitedIndex) > Sender.SentCommitIndex;
        if (isMemberWaiting)
        {
            return NextStep.Send;
        }

        // Each new commit index starts the delay again.
        if (heldBackCommit.Index != index)
        {
            heldBackCommit = (index, time.GetTimestamp());
        }

        return ChooseStepByDelaySince(heldBackCommit.FirstSeenTimestamp);
    }

    private NextStep ChooseStepByDelaySince(long timestamp) =>
        time.GetElapsedTime(timestamp) < MaxBatchDelay ? NextStep.WaitForTimer : NextStep.Send;

    private void EnsureTimerIsSet()
    {
        var wasSet = Interlocked.Exchange(ref isTimerSet, true);
        if (!wasSet)
        {
            // Wait for the whole MaxBatchDelay, even if less of it remains. Timers have a resolution of one
            // millisecond, so a shorter delay would make the timer fire immediately, again and again.
            _ = delayTimer.Change(MaxBatchDelay, Timeout.InfiniteTimeSpan);
        }
    }
}
