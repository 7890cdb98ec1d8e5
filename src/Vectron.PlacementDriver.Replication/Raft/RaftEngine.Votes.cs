using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using Google.Protobuf;
using Vectron.PlacementDriver.Protocol.Peer.V1;
using Vectron.PlacementDriver.Replication.Storage;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>This node as a candidate and as a voter.</summary>
internal sealed partial class RaftEngine
{
    private long askedToStandIn = -2;

    /// <summary>Decides how long this node waits for pre-votes and votes.</summary>
    public VoteRounds VoteRounds { get; }

    /// <summary>Records that the leader of a term has resigned and asked this node to stand for election.</summary>
    public void WasAskedToStandIn(long term) => Volatile.Write(ref askedToStandIn, term);

    /// <summary>
    /// Creates a candidate's vote request. It includes the candidate's member list, for voters that do not know
    /// yet that they are members.
    /// </summary>
    public VoteRequest NewVoteRequest(long term, long lastIndex, long lastTerm)
    {
        var list = members.Current;
        var request = new VoteRequest
        {
            Term = term,
            LastIndex = lastIndex,
            LastTerm = lastTerm,
            AskedToStand = term - Volatile.Read(ref askedToStandIn) is 0 or 1, // The pre-vote names the old term, the vote the new one.
        };
        if (list.Version > 0)
        {
            request.ConfigurationVersion = list.Version;
            request.Configuration = UnsafeByteOperations.UnsafeWrap(list.Bytes);
        }

        return request;
    }

    /// <summary>Records that this node is a candidate in a term and has voted for itself.</summary>
    public void VotedForItself(long term) => log.Voted(term, local.Identity.MemberId);

    /// <summary>Enters a member's later term without a vote, unless this node has recently heard from a leader.</summary>
    /// <remarks>The library has no method for this, so it gets a vote request from a candidate whose log is behind every log.</remarks>
    public async ValueTask EnterTermAsync(ClusterMemberId member, long term, CancellationToken cancellationToken) =>
        _ = await VoteAsync(member, term, lastLogIndex: -1, lastLogTerm: -1, stateVersion: 0, cancellationToken);

    /// <summary>
    /// Answers a candidate's pre-vote request. The answer is no while this node writes a vote: an election is under way, and on slow
    /// disks a second candidate would split nearly every one.
    /// </summary>
    public ValueTask<Result<PreVoteResult>> AnswerPreVoteAsync(PeerCaller caller, VoteRequest request, CancellationToken cancellationToken) =>
        log.IsWritingVote
            ? new(new Result<PreVoteResult> { Term = AuditTrail.Term, Value = PreVoteResult.RejectedByFollower })
            : PreVoteAsync(IdOf(caller), request.Term + 1, request.LastIndex, request.LastTerm, stateVersion: 0, cancellationToken);

    /// <summary>Answers a candidate's vote request.</summary>
    public async ValueTask<Result<bool>> AnswerVoteAsync(PeerCaller caller, VoteRequest request, CancellationToken cancellationToken)
    {
        var candidate = new VoteCandidate(IdOf(caller), request.Term, request.LastIndex, request.LastTerm);
        log.Expect(candidate);
        try
        {
            var vote = await VoteAsync(candidate.Id, request.Term, request.LastIndex, request.LastTerm, stateVersion: 0, cancellationToken);
            if (vote.Value)
            {
                log.Voted(request.Term, candidate.Id);
            }

            return vote;
        }
        finally
        {
            log.Forget(candidate);
        }
    }
}
