using System.Diagnostics;
using System.Globalization;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft;
using Google.Protobuf;
using Grpc.Core;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Diagnostics;
using Vectron.PlacementDriver.Replication.Members;
using Vectron.PlacementDriver.Replication.Raft;
using LogEntry = Vectron.PlacementDriver.Protocol.Peer.V1.LogEntry;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// Sends the leader's log entries to one member. All append requests pass through this class, which keeps them in order
/// and remembers what was sent. The member checks each request's position in the log, so a response also acknowledges
/// all earlier requests.
/// </summary>
/// <remarks>
/// An <em>exchange</em> is one request and its response. Each sending method starts <see cref="ExchangeAsync"/> under
/// the send lock, so that requests leave in the order of their sequence numbers. It releases the lock without waiting
/// for the response, so that several requests can be in flight.
/// </remarks>
internal sealed class AppendSender(
    PeerIdentity peer, IPeerCalls channel, TracedEntries tracedEntries, Func<long> nextSequence) : IDisposable
{
    private const int EntryOverheadBytes = 16;

    private readonly KeyValuePair<string, object?> peerTag =
        ReplicationMetrics.Tag("peer", peer.NodeId.ToString(CultureInfo.InvariantCulture));

    private readonly SemaphoreSlim sendLock = new(1);
    private readonly FollowerProgress progress = new();

    // An exchange raises these counters under the send lock, and lowers them without the lock when it ends.
    private int requestsInFlight;
    private int requestsWithEntriesInFlight;
    private long bytesInFlight;

    // Changed only under the send lock.
    private long sentCommitIndex;

    /// <summary>Raised when any request is answered or fails. Handlers must only wake up other tasks, and must not block.</summary>
    public event Action? RequestCompleted;

    /// <summary>
    /// The send time of the latest confirmed append request. A request is confirmed if the member's response reports no
    /// newer term. So at that time, the member still accepted this node as its leader.
    /// </summary>
    public long LastConfirmedSendTimestamp => progress.LastConfirmedSendTimestamp;

    /// <inheritdoc cref="FollowerProgress.MatchIndex"/>
    public long MatchIndex => progress.MatchIndex;

    /// <summary>Whether requests get through to the member, and whether large ones are too slow.</summary>
    public FollowerLink Link { get; } = new();

    /// <summary>The number of unanswered requests.</summary>
    public int RequestsInFlight => Volatile.Read(ref requestsInFlight);

    /// <summary>The number of unanswered requests that contain entries. The member answers them only after a disk write.</summary>
    public int RequestsWithEntriesInFlight => Volatile.Read(ref requestsWithEntriesInFlight);

    /// <summary>The total size of the unanswered requests.</summary>
    public long BytesInFlight => Interlocked.Read(ref bytesInFlight);

    /// <summary>The highest commit index that was sent to the member.</summary>
    public long SentCommitIndex => Interlocked.Read(ref sentCommitIndex);

    /// <inheritdoc cref="FollowerProgress.GetCommittableIndex"/>
    public long GetCommittableIndex(long term) => progress.GetCommittableIndex(term);

    /// <summary>Whether the member has acknowledged an entry that the leader of this term has written.</summary>
    public bool HasAcknowledgedEntryOf(long term) => GetCommittableIndex(term) != 0;

    /// <inheritdoc cref="FollowerProgress.GetLastSentPosition"/>
    public long? GetSentIndex(long term) => progress.GetLastSentPosition(term)?.Index;

    /// <summary>
    /// Returns the index of the last entry that was both sent and acknowledged in this term; 0 until the member has
    /// acknowledged an entry of this term. Returns null if the member's log may differ, as after a refused append.
    /// </summary>
    public long? GetDeliveredIndex(long term) =>
        GetSentIndex(term) is { } sentIndex ? Math.Min(sentIndex, GetCommittableIndex(term)) : null;

    /// <summary>
    /// Sends the entries after <paramref name="prevIndex"/>, or a heartbeat when there are none. Each request holds
    /// about one chunk (<see cref="PeerChannel.ChunkSize"/> bytes) and has its own deadline.
    /// </summary>
    /// <remarks>DotNext calls this in its periodic replication rounds.</remarks>
    public async Task<Result<ReplicationStatus>> SendAsync<TEntry, TList>(
        long term, TList entries, long prevIndex, long prevTerm, long commitIndex, CancellationToken cancellationToken)
        where TEntry : IRaftLogEntry
        where TList : IReadOnlyList<TEntry>
    {
        var nextOffset = 0;
        while (true)
        {
            Task<Result<ReplicationStatus>> exchange;
            await sendLock.WaitAsync(cancellationToken);
            try
            {
                // The FollowerReplicator sends new entries without waiting for a round. Skip what it has already sent.
                nextOffset = Math.Max(nextOffset, CountAlreadySent(term, prevIndex, entries.Count));

                var termBeforeRequest = nextOffset == 0 ? prevTerm : entries[nextOffset - 1].Term;
                var request = new AppendEntriesRequest
                {
                    Term = term,
                    PrevIndex = prevIndex + nextOffset,
                    PrevTerm = termBeforeRequest,
                    CommitIndex = commitIndex,
                };
                await FillRequestAsync<TEntry, TList>(entries, nextOffset, request, cancellationToken);
                Link.DropExcessEntriesIfSlow(request); // The next pass sends the dropped entries.
                nextOffset += request.Entries.Count;
                exchange = ExchangeAsync(request, cancellationToken);
            }
            finally
            {
                _ = sendLock.Release();
            }

            var result = await exchange;
            var hasSentAll = nextOffset >= entries.Count;
            var isRefused = result.Value.Result is HeartbeatResult.Rejected or HeartbeatResult.UnsupportedVersion;
            if (hasSentAll || isRefused)
            {
                return result;
            }
        }
    }

    // For example, if a list holds the entries 11 to 15 (prevIndex is 10) and 12 was sent last, the count is 2.
    private int CountAlreadySent(long term, long prevIndex, int entryCount)
    {
        if (GetSentIndex(term) is not { } sentIndex)
        {
            return 0;
        }

        return (int)Math.Clamp(sentIndex - prevIndex, min: 0, max: entryCount);
    }

    /// <summary>Sends one request as it is. <see cref="SnapshotSender"/> probes the member's log with it.</summary>
    public async Task<Result<ReplicationStatus>> SendProbeAsync(
        AppendEntriesRequest request, CancellationToken cancellationToken)
    {
        Task<Result<ReplicationStatus>> exchange;
        await sendLock.WaitAsync(cancellationToken);
        try
        {
            exchange = ExchangeAsync(request, cancellationToken);
        }
        finally
        {
            _ = sendLock.Release();
        }

        return await exchange;
    }

    /// <summary>
    /// Sends about one chunk of unsent entries, or just the commit index if there are none. It does not wait for the
    /// response. It does nothing if the member's log is not known to match the leader's, or if this node is no longer
    /// the leader.
    /// </summary>
    /// <remarks>The <see cref="FollowerReplicator"/> calls this as entries are appended.</remarks>
    public async Task PushNewEntriesAsync(IRaftEngine engine, long term, CancellationToken cancellationToken)
    {
        if (progress.GetLastSentPosition(term) is not { } lastSent)
        {
            return;
        }

        // Read the entries before taking the send lock, to avoid a deadlock. A DotNext round may hold the log's read
        // lock while it waits for the send lock. If the log's cleanup is waiting for that read lock, the log blocks all
        // new readers. A read under the send lock would then wait forever.
        var request = new AppendEntriesRequest { Term = term, PrevIndex = lastSent.Index, PrevTerm = lastSent.Term };
        var lastIndex = engine.LastIndex;
        var areEntriesInLog = true;
        if (lastIndex > lastSent.Index)
        {
            areEntriesInLog = await engine.ReadEntriesAsync(lastSent.Index + 1, lastIndex, request, cancellationToken);
        }

        await sendLock.WaitAsync(cancellationToken);
        try
        {
            // The log's term changes before a newer leader's entries or commit index can arrive. So if the term is
            // still unchanged here, the entries and the commit index belong to this leader.
            request.CommitIndex = engine.CommitIndex;
            if (engine.Term != term || progress.GetLastSentPosition(term) != lastSent)
            {
                // The request is out of date: during the read, the term ended, or another request was sent or failed.
                return;
            }

            if (!areEntriesInLog)
            {
                // A snapshot has replaced the entries that the member needs. Leave the member to DotNext's rounds.
                progress.ForgetSentPosition(term);
                return;
            }

            Link.DropExcessEntriesIfSlow(request);
            _ = IgnoreFailureAsync(ExchangeAsync(request, cancellationToken));
        }
        finally
        {
            _ = sendLock.Release();
        }
    }

    /// <inheritdoc />
    public void Dispose() => sendLock.Dispose();

    // Everything before the await runs under the caller's send lock. The caller must release the lock before it awaits
    // the returned task.
    private async Task<Result<ReplicationStatus>> ExchangeAsync(
        AppendEntriesRequest request, CancellationToken cancellationToken)
    {
        request.Sequence = nextSequence();
        sentCommitIndex = Math.Max(sentCommitIndex, request.CommitIndex);
        var endPosition = GetEndPosition(request);
        using var span = tracedEntries.StartAppendSpan(request.PrevIndex, request.Entries.Count, peer.NodeId);
        request.Traceparent = span?.Id ?? string.Empty;
        var startTimestamp = Stopwatch.GetTimestamp();
        var size = request.CalculateSize();
        var hasEntries = request.Entries.Count > 0;
        AddInFlight(size, hasEntries);
        try
        {
            var responseTask = channel.AppendEntriesAsync(request, cancellationToken);
            progress.RecordSent(endPosition);

            // The code from here on cannot rely on the send lock.
            var response = await responseTask;
            ReplicationMetrics.PeerAppendTime.Record(Stopwatch.GetElapsedTime(startTimestamp).TotalSeconds, peerTag);
            var hasCaughtUp = response.Outcome is AppendOutcome.ReplicatedWithLeaderTerm
                && endPosition.Index >= request.CommitIndex;
            Link.RecordAnswer(hasCaughtUp);
            return HandleResponse(response, endPosition, startTimestamp);
        }
        catch (Exception failure)
        {
            Link.RecordFailure(failure, size);
            progress.ForgetSentPosition(request.Term);
            throw;
        }
        finally
        {
            RemoveInFlight(size, hasEntries);
            RequestCompleted?.Invoke();
        }
    }

    private static FollowerProgress.LogPosition GetEndPosition(AppendEntriesRequest request)
    {
        var endIndex = request.PrevIndex + request.Entries.Count;
        var endTerm = request.Entries.Count == 0 ? request.PrevTerm : request.Entries[^1].Term;
        return new FollowerProgress.LogPosition(LeaderTerm: request.Term, endIndex, endTerm);
    }

    private void AddInFlight(int size, bool hasEntries)
    {
        _ = Interlocked.Increment(ref requestsInFlight);
        if (hasEntries)
        {
            _ = Interlocked.Increment(ref requestsWithEntriesInFlight);
        }

        _ = Interlocked.Add(ref bytesInFlight, size);
    }

    private void RemoveInFlight(int size, bool hasEntries)
    {
        _ = Interlocked.Add(ref bytesInFlight, -size);
        if (hasEntries)
        {
            _ = Interlocked.Decrement(ref requestsWithEntriesInFlight);
        }

        _ = Interlocked.Decrement(ref requestsInFlight);
    }

    private Result<ReplicationStatus> HandleResponse(
        AppendEntriesResponse response, FollowerProgress.LogPosition endPosition, long startTimestamp)
    {
        var acceptsThisLeader = response.Term <= endPosition.LeaderTerm;
        if (acceptsThisLeader)
        {
            progress.RecordConfirmed(startTimestamp);
        }

        var outcome = WireOutcome.FromWire(response.Outcome);
        if (outcome is HeartbeatResult.Replicated or HeartbeatResult.ReplicatedWithLeaderTerm)
        {
            progress.RecordMatched(endPosition);

            // Once DotNext on a member has answered ReplicatedWithLeaderTerm, it keeps doing so, even for entries of
            // earlier terms. For those entries, change the outcome to Replicated. Otherwise the leader would commit
            // them once a majority has them, although a newer leader may still replace them (Raft paper, figure 8).
            var lastEntryTerm = endPosition.Term;
            if (lastEntryTerm != endPosition.LeaderTerm)
            {
                outcome = HeartbeatResult.Replicated;
            }
        }
        else
        {
            progress.ForgetSentPosition(endPosition.LeaderTerm);
        }

        return new Result<ReplicationStatus>
        {
            Term = response.Term,
            Value = new ReplicationStatus { Result = outcome, LastIndex = response.LastIndex },
        };
    }

    private static async Task IgnoreFailureAsync(Task<Result<ReplicationStatus>> exchange)
    {
        try
        {
            _ = await exchange;
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException or ObjectDisposedException)
        {
            // The leader no longer knows which entries the member has. DotNext's next round will find out.
        }
    }

    /// <summary>Copies entries into a request until it holds about one chunk.</summary>
    public static async ValueTask FillRequestAsync<TEntry, TList>(
        TList entries, int startOffset, AppendEntriesRequest request, CancellationToken cancellationToken)
        where TEntry : IRaftLogEntry
        where TList : IReadOnlyList<TEntry>
    {
        var size = 0;
        for (var nextOffset = startOffset; nextOffset < entries.Count && size < PeerChannel.ChunkSize; nextOffset++)
        {
            var entry = await CopyEntryAsync(entries[nextOffset], cancellationToken);
            request.Entries.Add(entry);
            size += entry.Data.Length + EntryOverheadBytes;
        }
    }

    // A request needs its own copy from DotNext's log, which may unmap the entry's pages after the read. The payloads
    // of SegmentLog never change.
    private static async ValueTask<LogEntry> CopyEntryAsync<TEntry>(TEntry entry, CancellationToken cancellationToken)
        where TEntry : IRaftLogEntry
    {
        var data = entry switch
        {
            Wal.LogEntry own => UnsafeByteOperations.UnsafeWrap(own.Payload),
            _ when entry.TryGetMemory(out var memory) => ByteString.CopyFrom(memory.Span),
            _ => UnsafeByteOperations.UnsafeWrap(await entry.ToByteArrayAsync(allocator: null, cancellationToken)),
        };
        var copy = new LogEntry { Term = entry.Term, Data = data, IsConfiguration = entry.IsConfiguration };
        if (entry.CommandId is { } id)
        {
            copy.CommandId = id;
        }

        return copy;
    }
}
