using DotNext.Net.Cluster.Consensus.Raft;
using Google.Protobuf;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Tests.Raft;

/// <summary>A fake Raft engine with an in-memory log. The test controls its term and entries.</summary>
internal sealed class FakeRaftEngine : IRaftEngine
{
    private readonly List<LogEntry> entries = [];
    private long commitIndex;

    public CancellationToken LeadershipToken { get; set; }

    public long LeadershipTerm { get; set; }

    public long Term { get; set; }

    public long LastIndex => entries.Count;

    public long CommitIndex
    {
        get
        {
            BeforeCommitIndexRead?.Invoke();
            return commitIndex;
        }
    }

    public CancellationToken Lifetime => CancellationToken.None;

    public IReadOnlyCollection<IVotingMember> VotingMembers { get; set; } = [];

    /// <summary>Awaited before entries are read.</summary>
    public Func<Task>? BeforeRead { get; set; }

    /// <summary>Simulates another thread that runs just before the commit index is read.</summary>
    public Action? BeforeCommitIndexRead { get; set; }

    /// <summary>Makes reads report that a snapshot has replaced the entries.</summary>
    public bool IsCompacted { get; set; }

    public void Append(long term, string text) =>
        entries.Add(new LogEntry { Term = term, Data = ByteString.CopyFromUtf8(text) });

    public void Truncate(int retainedCount) => entries.RemoveRange(retainedCount, entries.Count - retainedCount);

    public async ValueTask<bool> ReadEntriesAsync(long firstIndex, long lastIndex, AppendEntriesRequest request, CancellationToken cancellationToken)
    {
        await (BeforeRead?.Invoke() ?? Task.CompletedTask);
        request.Entries.Add(entries.Take((int)lastIndex).Skip((int)firstIndex - 1));
        return !IsCompacted;
    }

    public ValueTask CommitAsync(long index, CancellationToken cancellationToken)
    {
        commitIndex = Math.Max(commitIndex, index);
        return ValueTask.CompletedTask;
    }

    public ValueTask ReplicateAsync(BinaryLogEntry entry, CancellationToken cancellationToken) => throw new NotSupportedException();

    public ValueTask<long[]> ReadTermsAsync(long firstIndex, long lastIndex, CancellationToken cancellationToken) => throw new NotSupportedException();

    public ValueTask<Result<ReplicationStatus>> ReceiveEntriesAsync(PeerCaller caller, AppendEntriesRequest request, AppendOverlap overlap) =>
        throw new NotSupportedException();

    public ValueTask<Result<HeartbeatResult>> ReceiveSnapshotAsync(PeerCaller caller, SnapshotHeader header, ReceivedSnapshot snapshot) =>
        throw new NotSupportedException();
}
