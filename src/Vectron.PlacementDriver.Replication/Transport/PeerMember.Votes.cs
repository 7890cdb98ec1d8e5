using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Protocol.Peer.V1;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// Sends a candidate's pre-vote and vote requests to this member. If a majority agrees before this member answers,
/// the response is null and counts as a rejection. The caller's token ends only the wait, and the call keeps running.
/// A member without a channel is the candidate itself, and always grants the request.
/// </summary>
internal sealed partial class PeerMember
{
    /// <inheritdoc />
    public async Task<Result<PreVoteResult>> PreVoteAsync(long term, long lastLogIndex, long lastLogTerm, CancellationToken cancellationToken)
    {
        var request = engine.CreateVoteRequest(term, lastLogIndex, lastLogTerm);
        var response = await engine.VoteRounds.RequestVoteAsync(
            Id, term, isPreVote: true,
            deadline => Channel is null
                ? Task.FromResult(new PreVoteResponse { Term = term, Outcome = PreVoteOutcome.Accepted })
                : CallMemberAsync(linkedToken => Channel.PreVoteAsync(request, deadline, linkedToken), CancellationToken.None),
            vote => vote.Outcome is PreVoteOutcome.Accepted,
            cancellationToken);

        // A pre-vote asks about an election in term + 1. A member whose term is even higher refuses every pre-vote
        // until this node adopts that term. DotNext ignores the term in the response, so adopt it here.
        if (response?.Term > term + 1)
        {
            await engine.EnterTermAsync(Id, response.Term, cancellationToken);
        }

        return new Result<PreVoteResult> { Term = response?.Term ?? term, Value = ToPreVoteResult(response?.Outcome) };
    }

    /// <inheritdoc />
    public async Task<Result<bool>> VoteAsync(long term, long lastLogIndex, long lastLogTerm, CancellationToken cancellationToken)
    {
        if (Channel is null)
        {
            engine.RecordSelfVote(term);
        }

        var request = engine.CreateVoteRequest(term, lastLogIndex, lastLogTerm);
        var response = await engine.VoteRounds.RequestVoteAsync(
            Id, term, isPreVote: false,
            deadline => Channel is null
                ? Task.FromResult(new VoteResponse { Term = term, Granted = true })
                : CallMemberAsync(linkedToken => Channel.VoteAsync(request, deadline, linkedToken), CancellationToken.None),
            vote => vote.Granted,
            cancellationToken);
        return new Result<bool> { Term = response?.Term ?? term, Value = response is { Granted: true } };
    }

    private static PreVoteResult ToPreVoteResult(PreVoteOutcome? outcome) => outcome switch
    {
        PreVoteOutcome.Accepted => PreVoteResult.Accepted,
        PreVoteOutcome.RejectedByLeader => PreVoteResult.RejectedByLeader,
        _ => PreVoteResult.RejectedByFollower,
    };
}
