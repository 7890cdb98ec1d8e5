using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Replication.Storage;

namespace Vectron.PlacementDriver.Replication.Wal;

/// <summary>Stores this node's term and vote. Both are on disk before any other node learns of them.</summary>
internal sealed partial class SegmentLog
{
    // The candidate whose vote request is being handled, from BeginVoteRequest to EndVoteRequest.
    private VoteCandidate? expectedCandidate;

    // Set by UpdateVote until a changed vote is on disk. The node refuses pre-votes meanwhile.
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

    // Forgets the candidate, unless a later request has already replaced it.
    void INodeLog.EndVoteRequest(VoteCandidate candidate) =>
        Interlocked.CompareExchange(ref expectedCandidate, value: null, comparand: candidate);

    // DotNext, the Raft library, stores a new term and the vote in two separate writes. To save the second write, a
    // reset stores the vote that this node will probably cast, if there is one. DotNext still decides whether to grant
    // the vote. A stored vote that is never granted is harmless.
    ValueTask IPersistentState.UpdateTermAsync(long term, bool resetLastVote, CancellationToken token)
    {
        _ = UpdateVote(vote =>
        {
            var candidate = resetLastVote ? PredictVote(term) : vote.Candidate;
            return new LogVote(term, candidate);
        });
        return ValueTask.CompletedTask;
    }

    // Returns null unless a vote request for this new term is being handled, and its candidate can get the vote.
    private ClusterMemberId? PredictVote(long term)
    {
        var candidate = Volatile.Read(ref expectedCandidate);
        if (candidate is null || candidate.Term != term)
        {
            return null;
        }

        var isNewTerm = term > content.Vote.Term;
        return isNewTerm && HasUpToDateLog(candidate) ? candidate.Id : null;
    }

    // A node votes only for a candidate whose log is at least as up to date as its own (Raft, section 5.4.1).
    private bool HasUpToDateLog(VoteCandidate candidate)
    {
        if (candidate.LastTerm != content.LastTerm)
        {
            return candidate.LastTerm > content.LastTerm;
        }

        return candidate.LastIndex >= content.LastIndex;
    }

    // Despite its name, this method answers whether the node may vote for the member: it has voted for no other member.
    bool IPersistentState.IsVotedFor(in ClusterMemberId id)
    {
        lock (sync)
        {
            var votedFor = content.Vote.Candidate;
            return votedFor is null || votedFor.Value.Equals(id);
        }
    }

    ValueTask<long> IPersistentState.IncrementTermAsync(ClusterMemberId member, CancellationToken token)
    {
        var newVote = UpdateVote(vote => new LogVote(vote.Term + 1, member));
        return ValueTask.FromResult(newVote.Term);
    }

    ValueTask IPersistentState.UpdateVotedForAsync(ClusterMemberId member, CancellationToken token)
    {
        _ = UpdateVote(vote => vote with { Candidate = member });
        return ValueTask.CompletedTask;
    }

    // Returns the new vote once it is on disk. DotNext never changes the vote from two threads at once.
    private LogVote UpdateVote(Func<LogVote, LogVote> change)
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
        return vote;
    }
}
