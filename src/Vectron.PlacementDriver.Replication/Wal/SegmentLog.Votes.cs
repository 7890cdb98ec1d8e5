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

    void INodeLog.BeginVoteRequest(VoteCandidate candidate) => Volatile.Write(ref expectedCandidate, candidate);

    void INodeLog.EndVoteRequest(VoteCandidate candidate) => Interlocked.CompareExchange(ref expectedCandidate, null, candidate);

    // Despite its name, this method answers whether the node may vote for the member: it has voted for no other member.
    bool IPersistentState.IsVotedFor(in ClusterMemberId id)
    {
        lock (sync)
        {
            return content.Vote.Candidate is not { } candidate || candidate.Equals(id);
        }
    }

    ValueTask<long> IPersistentState.IncrementTermAsync(ClusterMemberId member, CancellationToken token) =>
        new(UpdateVote(vote => new LogVote(vote.Term + 1, member)));

    ValueTask IPersistentState.UpdateTermAsync(long term, bool resetLastVote, CancellationToken token)
    {
        _ = UpdateVote(vote => new LogVote(term, resetLastVote ? PredictVote(term) : vote.Candidate));
        return ValueTask.CompletedTask;
    }

    ValueTask IPersistentState.UpdateVotedForAsync(ClusterMemberId member, CancellationToken token)
    {
        _ = UpdateVote(vote => vote with { Candidate = member });
        return ValueTask.CompletedTask;
    }

    // Returns the candidate that this node will probably vote for. DotNext, the Raft library, stores the term and
    // the vote in two separate writes. Storing the predicted vote along with the term makes the second write
    // unnecessary. DotNext still decides whether to grant the vote. A stored vote that is never granted is harmless.
    private ClusterMemberId? PredictVote(long term)
    {
        var candidate = Volatile.Read(ref expectedCandidate);
        if (candidate is null || candidate.Term != term || term <= content.Vote.Term)
        {
            return null;
        }

        var candidateLogEnd = (candidate.LastTerm, candidate.LastIndex);
        var isUpToDate = candidateLogEnd.CompareTo((content.LastTerm, content.LastIndex)) >= 0;
        return isUpToDate ? candidate.Id : null;
    }

    // DotNext never calls this concurrently.
    private long UpdateVote(Func<LogVote, LogVote> change)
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
        WriteToDisk();
        isWritingVote = false;
        return vote.Term;
    }
}
