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
    // Far below every real term.
    private const long NeverAsked = long.MinValue;

    // The term in which a leader last asked this node to stand, in order to transfer its leadership.
    private long askedToStandTerm = NeverAsked;

    /// <summary>Decides how long this node waits for pre-votes and votes.</summary>
    public VoteRounds VoteRounds { get; }

    /// <summary>Records that the leader of a term has resigned and asked this node to stand.</summary>
    public void RecordAskedToStand(long term) => Volatile.Write(ref askedToStandTerm, term);

    /// <summary>
    /// Creates a candidate's request for a pre-vote or a vote. It includes the candidate's member list, for voters
    /// that do not know yet that they are members.
    /// </summary>
    public VoteRequest CreateVoteRequest(long term, long lastIndex, long lastTerm)
    {
        var list = savedMemberList.Current;
        var request = new VoteRequest
        {
            Term = term,
            LastIndex = lastIndex,
            LastTerm = lastTerm,
            // This lets a member vote although it has just heard from the old leader.
            AskedToStand = WasAskedToStand(term),
        };

        // Only a list from the log is sent. Version 0 is the initial list, and a negative version means no list.
        if (list.Version > 0)
        {
            request.ConfigurationVersion = list.Version;
            request.Configuration = UnsafeByteOperations.UnsafeWrap(list.Bytes);
        }

        return request;
    }

    private bool WasAskedToStand(long requestTerm)
    {
        // A pre-vote carries the term of the leader that asked, and a vote carries the next term.
        var leaderTerm = Volatile.Read(ref askedToStandTerm);
        return requestTerm == leaderTerm || requestTerm == leaderTerm + 1;
    }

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
    public ValueTask<Result<PreVoteResult>> HandlePreVoteAsync(
        PeerCaller caller, VoteRequest request, CancellationToken cancellationToken)
    {
        if (log.IsWritingVote)
        {
            var refusal = new Result<PreVoteResult>
            {
                Term = AuditTrail.Term,
                Value = PreVoteResult.RejectedByFollower,
            };
            return ValueTask.FromResult(refusal);
        }

        // A pre-vote carries the candidate's current term, but DotNext expects the term of the coming election.
        var electionTerm = request.Term + 1;
        return PreVoteAsync(
            GetMemberId(caller), electionTerm, request.LastIndex, request.LastTerm, stateVersion: 0, cancellationToken);
    }

    /// <summary>Answers a candidate's vote request.</summary>
    public async ValueTask<Result<bool>> HandleVoteAsync(PeerCaller caller, VoteRequest request, CancellationToken cancellationToken)
    {
        var candidate = new VoteCandidate(GetMemberId(caller), request.Term, request.LastIndex, request.LastTerm);

        // Announcing the request lets the log store the new term and the vote in a single write.
        log.BeginVoteRequest(candidate);
        try
        {
            return await VoteAsync(
                candidate.Id, request.Term, request.LastIndex, request.LastTerm, stateVersion: 0, cancellationToken);
        }
        finally
        {
            log.EndVoteRequest(candidate);
        }
    }
}
