using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>Stores this node's term and vote. Both are on disk before any other node learns of them.</summary>
internal sealed partial class SegmentLog
{
    private VoteCandidate? expectedCandidate;
    private volatile bool isWritingVote;

    bool INodeLog.IsWritingVote => isWritingVote;

    long IPersistentState.Term
    {
        get
        {
            lock (sync)
            {
                return content.Vote.Term;
            }
        }
    }

    void INodeLog.Expect(VoteCandidate candidate) => Volatile.Write(ref expectedCandidate, candidate);

    void INodeLog.Forget(VoteCandidate candidate) => Interlocked.CompareExchange(ref expectedCandidate, null, candidate);

    bool IPersistentState.IsVotedFor(in ClusterMemberId id)
    {
        lock (sync)
        {
            return content.Vote.Candidate is not { } candidate || candidate.Equals(id);
        }
    }

    ValueTask<long> IPersistentState.IncrementTermAsync(ClusterMemberId member, CancellationToken token) =>
        new(Vote(vote => new LogVote(vote.Term + 1, member)));

    ValueTask IPersistentState.UpdateTermAsync(long term, bool resetLastVote, CancellationToken token)
    {
        _ = Vote(vote => new LogVote(term, resetLastVote ? FindLikelyVote(term) : vote.Candidate));
        return ValueTask.CompletedTask;
    }

    ValueTask IPersistentState.UpdateVotedForAsync(ClusterMemberId member, CancellationToken token)
    {
        _ = Vote(vote => vote with { Candidate = member });
        return ValueTask.CompletedTask;
    }

    // DotNext stores the term first and the vote second. Storing the likely vote with the term saves the second write. DotNext still
    // decides whether to grant the vote, and a stored vote that is never granted is harmless.
    private ClusterMemberId? FindLikelyVote(long term) =>
        Volatile.Read(ref expectedCandidate) is { } candidate && candidate.Term == term && term > content.Vote.Term
        && (candidate.LastTerm, candidate.LastIndex).CompareTo((content.LastTerm, content.LastIndex)) >= 0
            ? candidate.Id
            : null;

    // DotNext never calls this concurrently.
    private long Vote(Func<LogVote, LogVote> change)
    {
        LogVote vote;
        lock (sync)
        {
            vote = change(content.Vote);
            if (vote != content.Vote)
            {
                isWritingVote = true;
                content.Vote = vote;
                LogRecords.Write(pendingFrame, vote);
            }
        }

        // Write even if nothing changed, because an earlier write may have failed.
        Write();
        isWritingVote = false;
        return vote.Term;
    }
}
