using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using Google.Protobuf;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>Handles this node's part in elections, as a candidate and as a voter.</summary>
internal sealed partial class RaftEngine
{
    // Not -1, because CreateVoteRequest also matches the following term, and 0 is a real term.
    private const long NoTransferRequest = -2;

    // The term in which a leader last asked this node to take over.
    private long transferRequestTerm = NoTransferRequest;

    /// <summary>Decides how long this node waits for pre-votes and votes.</summary>
    public VoteRounds VoteRounds { get; }

    /// <summary>Records that the leader of a term has resigned and asked this node to start an election.</summary>
    public void RecordTransferRequest(long term) => Volatile.Write(ref transferRequestTerm, term);

    /// <summary>
    /// Creates a candidate's vote request. It includes the candidate's member list, for voters that do not know
    /// yet that they are members.
    /// </summary>
    public VoteRequest CreateVoteRequest(long term, long lastIndex, long lastTerm)
    {
        var list = members.Current;
        var request = new VoteRequest
        {
            Term = term,
            LastIndex = lastIndex,
            LastTerm = lastTerm,
            // True if the leader asked this node to start the election, in order to hand over its leadership.
            // A pre-vote carries that leader's term, and a vote carries the next term.
            AskedToStand = (term - Volatile.Read(ref transferRequestTerm)) is 0 or 1,
        };

        // Only a list from the log is sent. Version 0 is the initial list, and a negative version means no list.
        if (list.Version > 0)
        {
            request.ConfigurationVersion = list.Version;
            request.Configuration = UnsafeByteOperations.UnsafeWrap(list.Bytes);
        }

        return request;
    }

    /// <summary>Records that this node is a candidate in a term and has voted for itself.</summary>
    public void RecordSelfVote(long term) => log.OnVoted(term, local.Identity.MemberId);

    /// <summary>
    /// Adopts a member's newer term without voting, unless this node has recently heard from a leader.
    /// </summary>
    /// <remarks>
    /// DotNext has no method for this, so we fake a vote request with an impossibly old log. DotNext adopts the term
    /// and refuses the vote.
    /// </remarks>
    public async ValueTask EnterTermAsync(ClusterMemberId member, long term, CancellationToken cancellationToken) =>
        _ = await VoteAsync(member, term, lastLogIndex: -1, lastLogTerm: -1, stateVersion: 0, cancellationToken);

    /// <summary>
    /// Answers a candidate's pre-vote request. The request is refused while this node is writing a vote, because an
    /// election is already under way. On slow disks, a second candidate would split the vote in nearly every election.
    /// </summary>
    public ValueTask<Result<PreVoteResult>> HandlePreVoteAsync(PeerCaller caller, VoteRequest request, CancellationToken cancellationToken) =>
        log.IsWritingVote
            ? new(new Result<PreVoteResult> { Term = AuditTrail.Term, Value = PreVoteResult.RejectedByFollower })
            : PreVoteAsync(GetMemberId(caller), request.Term + 1, request.LastIndex, request.LastTerm, stateVersion: 0, cancellationToken);

    /// <summary>Answers a candidate's vote request.</summary>
    public async ValueTask<Result<bool>> HandleVoteAsync(PeerCaller caller, VoteRequest request, CancellationToken cancellationToken)
    {
        var candidate = new VoteCandidate(GetMemberId(caller), request.Term, request.LastIndex, request.LastTerm);
        log.BeginVoteRequest(candidate);
        try
        {
            var vote = await VoteAsync(candidate.Id, request.Term, request.LastIndex, request.LastTerm, stateVersion: 0, cancellationToken);
            if (vote.Value)
            {
                log.OnVoted(request.Term, candidate.Id);
            }

            return vote;
        }
        finally
        {
            log.EndVoteRequest(candidate);
        }
    }
}
