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
/// Sends entries to one member, in requests of about one <see cref="PeerChannel.ChunkSize"/>, each with its own deadline. The
/// entries' bytes are copied first, because the log may unmap its pages once the call that handed them out ends. Both the
/// library's rounds and the <see cref="FollowerReplicator"/> send through this class. Requests leave one after the other, and a
/// round does not resend what the replicator has sent. The peer checks each request's position in the log, so an answer to the
/// last request covers all earlier ones.
/// </summary>
internal sealed class AppendSender(PeerIdentity peer, IPeerCalls channel, TracedEntries traced, Func<long> nextSequence) : IDisposable
{
    private const int EntryOverhead = 16;
    private readonly KeyValuePair<string, object?> tag =
        ReplicationMetrics.Tag("peer", peer.NodeId.ToString(CultureInfo.InvariantCulture));

    private readonly SemaphoreSlim turn = new(1);
    private readonly FollowerProgress position = new();
    private int underWay;
    private int entriesUnderWay;
    private long bytesUnderWay;
    private long commitSent;

    /// <summary>Raised when a request of the replicator or of a round was answered or has failed. Handlers must only signal.</summary>
    public event Action? Answered;

    /// <summary>
    /// When the newest append began that the member answered without knowing of a later term. An answer to a call that began
    /// after some moment shows that this node still led at that moment.
    /// </summary>
    public long LastConfirmedStart => position.LastConfirmedStart;

    /// <inheritdoc cref="FollowerProgress.MatchIndex"/>
    public long MatchIndex => position.MatchIndex;

    /// <summary>The number of unanswered requests.</summary>
    public int UnderWay => Volatile.Read(ref underWay);

    /// <summary>The number of unanswered requests with entries, which the member has to write to disk before it answers.</summary>
    public int EntriesUnderWay => Volatile.Read(ref entriesUnderWay);

    /// <summary>The total size of the unanswered requests.</summary>
    public long BytesUnderWay => Interlocked.Read(ref bytesUnderWay);

    /// <summary>The highest commit index that was sent to the member.</summary>
    public long CommitSent => Interlocked.Read(ref commitSent);

    /// <inheritdoc cref="FollowerProgress.MatchIndexIn"/>
    public long MatchIndexIn(long term) => position.MatchIndexIn(term);

    /// <inheritdoc cref="FollowerProgress.SentIn"/>
    public long? SentIndexIn(long term) => position.SentIn(term)?.Index;

    /// <summary>Sends the entries after <paramref name="prevIndex"/>, or a heartbeat when there are none.</summary>
    public async Task<Result<ReplicationStatus>> SendAsync<TEntry, TList>(
        long term, TList entries, long prevIndex, long prevTerm, long commitIndex, CancellationToken cancellationToken)
        where TEntry : IRaftLogEntry
        where TList : IReadOnlyList<TEntry>
    {
        for (var next = 0; ;)
        {
            Task<Result<ReplicationStatus>> sending;
            await turn.WaitAsync(cancellationToken);
            try
            {
                var known = SentIndexIn(term) ?? 0;
                next = (int)Math.Clamp(known - prevIndex, next, entries.Count);
                var request = new AppendEntriesRequest
                {
                    Term = term,
                    PrevIndex = prevIndex + next,
                    PrevTerm = next == 0 ? prevTerm : entries[next - 1].Term,
                    CommitIndex = commitIndex,
                };
                next += await CopyAsync<TEntry, TList>(entries, next, request, cancellationToken);
                sending = Begin(request, cancellationToken);
            }
            finally
            {
                _ = turn.Release();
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
        await turn.WaitAsync(cancellationToken);
        try
        {
            sending = Begin(request, cancellationToken);
        }
        finally
        {
            _ = turn.Release();
        }

        return await sending;
    }

    /// <summary>
    /// Sends about one chunk of the entries in this leadership's log that have not been sent yet or, if there are none, the
    /// current commit index. Does not wait for the answer. Does nothing when the member's log is not known to match, or when
    /// the leadership has ended.
    /// </summary>
    public async Task FeedAsync(IRaftEngine log, long term, CancellationToken cancellationToken)
    {
        if (position.SentIn(term) is not { } from)
        {
            return;
        }

        // Read before taking the turn, to avoid a deadlock: a round keeps the log open while it waits for its turn, and the log
        // admits no new readers while its cleanup waits for that round.
        var request = new AppendEntriesRequest { Term = term, PrevIndex = from.Index, PrevTerm = from.Term };
        var isThere = log.LastIndex is var last && last <= from.Index
            || await log.ReadEntriesAsync(from.Index + 1, last, request, cancellationToken);
        await turn.WaitAsync(cancellationToken);
        try
        {
            // A later leader's entries and commits arrive only after its term does. So if the log still has this term after both were
            // read, they are those of this leadership's log.
            request.CommitIndex = log.CommitIndex;
            if (log.Term != term || position.SentIn(term) != from)
            {
                return;
            }

            if (!isThere)
            {
                position.Lost(term);
                return;
            }

            _ = IgnoreFailureAsync(Begin(request, cancellationToken));
        }
        finally
        {
            _ = turn.Release();
        }
    }

    /// <inheritdoc />
    public void Dispose() => turn.Dispose();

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
            // The member's log is no longer known to match. The library's next round finds out what the member has.
        }
    }

    // Called only while holding the turn, so requests leave in the order of their sequence numbers.
    private async Task<Result<ReplicationStatus>> Begin(AppendEntriesRequest request, CancellationToken cancellationToken)
    {
        request.Sequence = nextSequence();
        commitSent = Math.Max(commitSent, request.CommitIndex);
        var end = new FollowerProgress.Place(
            request.Term, request.PrevIndex + request.Entries.Count, request.Entries is [.., var last] ? last.Term : request.PrevTerm);
        using var span = traced.StartAppend(request.PrevIndex, request.Entries.Count, peer.NodeId);
        request.Traceparent = span?.Id ?? string.Empty;
        var (start, size, hasEntries) = (Stopwatch.GetTimestamp(), request.CalculateSize(), Math.Min(request.Entries.Count, 1));
        _ = Interlocked.Increment(ref underWay);
        _ = Interlocked.Add(ref entriesUnderWay, hasEntries);
        _ = Interlocked.Add(ref bytesUnderWay, size);
        try
        {
            var answering = channel.AppendEntriesAsync(request, cancellationToken);
            position.Sent(end);
            var response = await answering;
            ReplicationMetrics.PeerAppendTime.Record(Stopwatch.GetElapsedTime(start).TotalSeconds, tag);
            return Take(response, end, start);
        }
        catch
        {
            position.Lost(request.Term);
            throw;
        }
        finally
        {
            _ = Interlocked.Add(ref bytesUnderWay, -size);
            _ = Interlocked.Add(ref entriesUnderWay, -hasEntries);
            _ = Interlocked.Decrement(ref underWay);
            Answered?.Invoke();
        }
    }

    private Result<ReplicationStatus> Take(AppendEntriesResponse response, FollowerProgress.Place end, long start)
    {
        if (response.Term <= end.Leadership)
        {
            position.Confirmed(start);
        }

        var outcome = WireOutcome.Read(response.Outcome);
        if (outcome is HeartbeatResult.Replicated or HeartbeatResult.ReplicatedWithLeaderTerm)
        {
            position.Matched(end);

            // Once the library of a member has given this answer for good reason, it always does. The leader's library would then commit
            // entries of earlier terms because a majority has them, and a later leader may still replace those (Raft, figure 8).
            outcome = end.Term == end.Leadership ? outcome : HeartbeatResult.Replicated;
        }
        else
        {
            position.Lost(end.Leadership);
        }

        return new Result<ReplicationStatus>
        {
            Term = response.Term,
            Value = new ReplicationStatus { Result = outcome, LastIndex = response.LastIndex },
        };
    }
}
