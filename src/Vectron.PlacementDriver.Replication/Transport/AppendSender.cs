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
/// Sends entries to one member, in requests of about one <see cref="PeerChannel.ChunkSize"/>, each with its own
/// deadline. It copies the entries first, because the log may unmap their pages after the read. Both DotNext's rounds
/// and the <see cref="FollowerReplicator"/> use this class, so requests are sent in one order and a round does not
/// resend the replicator's entries. The peer checks each request's position in the log, so its answer to the last
/// request covers all earlier requests.
/// </summary>
internal sealed class AppendSender(PeerIdentity peer, IPeerCalls channel, TracedEntries traced, Func<long> nextSequence) : IDisposable
{
    private const int EntryOverhead = 16;
    private readonly KeyValuePair<string, object?> tag =
        ReplicationMetrics.Tag("peer", peer.NodeId.ToString(CultureInfo.InvariantCulture));

    private readonly SemaphoreSlim sendLock = new(1);
    private readonly FollowerProgress progress = new();
    private int inFlight;
    private int requestsWithEntriesInFlight;
    private long bytesInFlight;
    private long commitSent;

    /// <summary>Raised when any request is answered or fails. Handlers must only wake up other tasks, and must not block.</summary>
    public event Action? Answered;

    /// <summary>
    /// The start time of the latest append that the member answered without reporting a newer term. It shows that the
    /// member still accepted this leader at that time.
    /// </summary>
    public long LastConfirmedStart => progress.LastConfirmedStart;

    /// <inheritdoc cref="FollowerProgress.MatchIndex"/>
    public long MatchIndex => progress.MatchIndex;

    /// <summary>The number of unanswered requests.</summary>
    public int InFlight => Volatile.Read(ref inFlight);

    /// <summary>The number of unanswered requests that contain entries. The member answers them only after a disk write.</summary>
    public int RequestsWithEntriesInFlight => Volatile.Read(ref requestsWithEntriesInFlight);

    /// <summary>The total size of the unanswered requests.</summary>
    public long BytesInFlight => Interlocked.Read(ref bytesInFlight);

    /// <summary>The highest commit index that was sent to the member.</summary>
    public long CommitSent => Interlocked.Read(ref commitSent);

    /// <inheritdoc cref="FollowerProgress.MatchIndexIn"/>
    public long MatchIndexIn(long term) => progress.MatchIndexIn(term);

    /// <inheritdoc cref="FollowerProgress.LastSentInTerm"/>
    public long? SentIndexIn(long term) => progress.LastSentInTerm(term)?.Index;

    /// <summary>Sends the entries after <paramref name="prevIndex"/>, or a heartbeat when there are none.</summary>
    public async Task<Result<ReplicationStatus>> SendAsync<TEntry, TList>(
        long term, TList entries, long prevIndex, long prevTerm, long commitIndex, CancellationToken cancellationToken)
        where TEntry : IRaftLogEntry
        where TList : IReadOnlyList<TEntry>
    {
        for (var next = 0; ;)
        {
            Task<Result<ReplicationStatus>> sending;
            await sendLock.WaitAsync(cancellationToken);
            try
            {
                var sentIndex = SentIndexIn(term) ?? 0;
                next = (int)Math.Clamp(sentIndex - prevIndex, next, entries.Count);
                var request = new AppendEntriesRequest
                {
                    Term = term,
                    PrevIndex = prevIndex + next,
                    PrevTerm = next == 0 ? prevTerm : entries[next - 1].Term,
                    CommitIndex = commitIndex,
                };
                next += await CopyAsync<TEntry, TList>(entries, next, request, cancellationToken);
                sending = StartRequestAsync(request, cancellationToken);
            }
            finally
            {
                _ = sendLock.Release();
            }

            var result = await sending;
            if (next >= entries.Count || result.Value.Result is HeartbeatResult.Rejected or HeartbeatResult.UnsupportedVersion)
            {
                return result;
            }
        }
    }

    /// <summary>Sends one request.</summary>
    public async Task<Result<ReplicationStatus>> SendAsync(AppendEntriesRequest request, CancellationToken cancellationToken)
    {
        Task<Result<ReplicationStatus>> sending;
        await sendLock.WaitAsync(cancellationToken);
        try
        {
            sending = StartRequestAsync(request, cancellationToken);
        }
        finally
        {
            _ = sendLock.Release();
        }

        return await sending;
    }

    /// <summary>
    /// Sends about one chunk of unsent entries, or just the commit index if there are none. It does not wait for the
    /// answer. It does nothing if the member's log is not known to match, or if this node is no longer the leader.
    /// </summary>
    public async Task FeedAsync(IRaftEngine log, long term, CancellationToken cancellationToken)
    {
        if (progress.LastSentInTerm(term) is not { } from)
        {
            return;
        }

        // Read before taking the lock, to avoid a deadlock. A round holds the log's read lock while it waits for our
        // lock, and the log admits no new readers while its cleanup waits for that round.
        var request = new AppendEntriesRequest { Term = term, PrevIndex = from.Index, PrevTerm = from.Term };
        var hasEntriesInLog = log.LastIndex is var last && last <= from.Index
            || await log.ReadEntriesAsync(from.Index + 1, last, request, cancellationToken);
        await sendLock.WaitAsync(cancellationToken);
        try
        {
            // The log's term changes before a newer leader's entries or commit index can arrive. So if the term is
            // still unchanged here, the entries and the commit index belong to this leader.
            request.CommitIndex = log.CommitIndex;
            if (log.Term != term || progress.LastSentInTerm(term) != from)
            {
                return;
            }

            if (!hasEntriesInLog)
            {
                progress.Lost(term);
                return;
            }

            _ = IgnoreFailureAsync(StartRequestAsync(request, cancellationToken));
        }
        finally
        {
            _ = sendLock.Release();
        }
    }

    /// <inheritdoc />
    public void Dispose() => sendLock.Dispose();

    /// <summary>Copies entries into a request until it holds about one chunk, and returns how many were copied.</summary>
    public static async ValueTask<int> CopyAsync<TEntry, TList>(
        TList entries, int from, AppendEntriesRequest request, CancellationToken cancellationToken)
        where TEntry : IRaftLogEntry
        where TList : IReadOnlyList<TEntry>
    {
        var next = from;
        for (var size = 0; next < entries.Count && size < PeerChannel.ChunkSize; next++)
        {
            var entry = await CopyAsync(entries[next], cancellationToken);
            request.Entries.Add(entry);
            size += entry.Data.Length + EntryOverhead;
        }

        return next - from;
    }

    private static async ValueTask<LogEntry> CopyAsync<TEntry>(TEntry entry, CancellationToken cancellationToken)
        where TEntry : IRaftLogEntry
    {
        var data = entry.TryGetMemory(out var memory)
            ? ByteString.CopyFrom(memory.Span)
            : UnsafeByteOperations.UnsafeWrap(await entry.ToByteArrayAsync(null, cancellationToken));
        var copy = new LogEntry { Term = entry.Term, Data = data, IsConfiguration = entry.IsConfiguration };
        if (entry.CommandId is { } id)
        {
            copy.CommandId = id;
        }

        return copy;
    }

    private static async Task IgnoreFailureAsync(Task<Result<ReplicationStatus>> sending)
    {
        try
        {
            _ = await sending;
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException or ObjectDisposedException)
        {
            // The member's log is no longer known to match. DotNext's next round finds out what the member has.
        }
    }

    // Call this only while holding the lock, so that requests are sent in the order of their sequence numbers.
    private async Task<Result<ReplicationStatus>> StartRequestAsync(AppendEntriesRequest request, CancellationToken cancellationToken)
    {
        request.Sequence = nextSequence();
        commitSent = Math.Max(commitSent, request.CommitIndex);
        var end = new FollowerProgress.Place(
            request.Term, request.PrevIndex + request.Entries.Count, request.Entries is [.., var last] ? last.Term : request.PrevTerm);
        using var span = traced.StartAppend(request.PrevIndex, request.Entries.Count, peer.NodeId);
        request.Traceparent = span?.Id ?? string.Empty;
        var (start, size, hasEntries) = (Stopwatch.GetTimestamp(), request.CalculateSize(), Math.Min(request.Entries.Count, 1));
        _ = Interlocked.Increment(ref inFlight);
        _ = Interlocked.Add(ref requestsWithEntriesInFlight, hasEntries);
        _ = Interlocked.Add(ref bytesInFlight, size);
        try
        {
            var responseTask = channel.AppendEntriesAsync(request, cancellationToken);
            progress.Sent(end);
            var response = await responseTask;
            ReplicationMetrics.PeerAppendTime.Record(Stopwatch.GetElapsedTime(start).TotalSeconds, tag);
            return HandleResponse(response, end, start);
        }
        catch
        {
            progress.Lost(request.Term);
            throw;
        }
        finally
        {
            _ = Interlocked.Add(ref bytesInFlight, -size);
            _ = Interlocked.Add(ref requestsWithEntriesInFlight, -hasEntries);
            _ = Interlocked.Decrement(ref inFlight);
            Answered?.Invoke();
        }
    }

    private Result<ReplicationStatus> HandleResponse(AppendEntriesResponse response, FollowerProgress.Place end, long start)
    {
        if (response.Term <= end.LeaderTerm)
        {
            progress.Confirmed(start);
        }

        var outcome = WireOutcome.Read(response.Outcome);
        if (outcome is HeartbeatResult.Replicated or HeartbeatResult.ReplicatedWithLeaderTerm)
        {
            progress.Matched(end);

            // Once DotNext on a member has answered ReplicatedWithLeaderTerm, it keeps doing so, even for entries of
            // earlier terms. The leader would then commit those entries by counting replicas, although a newer leader
            // may still replace them (Raft, figure 8).
            outcome = end.Term == end.LeaderTerm ? outcome : HeartbeatResult.Replicated;
        }
        else
        {
            progress.Lost(end.LeaderTerm);
        }

        return new Result<ReplicationStatus>
        {
            Term = response.Term,
            Value = new ReplicationStatus { Result = outcome, LastIndex = response.LastIndex },
        };
    }
}
