using System.Diagnostics.CodeAnalysis;
using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Protocol.Peer.V1;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>Sends a candidate's pre-vote and vote requests to this member, which may be the candidate itself.</summary>
/// <remarks>
/// The requests go through <c>VoteRounds</c>, which counts the granted votes. Once the candidate has a majority, it
/// stops waiting for the other members, and returns null in place of their responses.
/// </remarks>
internal sealed partial class PeerMember
{
    /// <summary>The lookup that kept the last request from this member, if the name servers failed.</summary>
    public string? UnansweredLookup => status.UnansweredLookup;

    [MemberNotNullWhen(false, nameof(Channel))]
    private bool IsCandidateItself => Channel is null;

    /// <inheritdoc />
    public async Task<Result<PreVoteResult>> PreVoteAsync(long term, long lastLogIndex, long lastLogTerm, CancellationToken cancellationToken)
    {
        var request = engine.CreateVoteRequest(term, lastLogIndex, lastLogTerm);
        var response = await engine.VoteRounds.RequestVoteAsync(
            Id, term, isPreVote: true,
            sendRequest: deadline => SendPreVoteAsync(request, term, deadline),
            isGranted: vote => vote.Outcome is PreVoteOutcome.Accepted,
            cancellationToken);
        if (response is null)
        {
            // The candidate already has a majority, so this member's missing answer can safely count as a refusal.
            return new Result<PreVoteResult> { Term = term, Value = PreVoteResult.RejectedByFollower };
        }

        // A pre-vote asks about an election in term + 1. A member whose term is even higher refuses every pre-vote
        // until this node adopts that term. DotNext ignores the term in the response, so adopt it here.
        if (response.Term > term + 1)
        {
            await engine.EnterTermAsync(Id, response.Term, cancellationToken);
        }

        return new Result<PreVoteResult> { Term = response.Term, Value = ToPreVoteResult(response.Outcome) };
    }

    /// <inheritdoc />
    public async Task<Result<bool>> VoteAsync(long term, long lastLogIndex, long lastLogTerm, CancellationToken cancellationToken)
    {
        var request = engine.CreateVoteRequest(term, lastLogIndex, lastLogTerm);
        var response = await engine.VoteRounds.RequestVoteAsync(
            Id, term, isPreVote: false,
            sendRequest: deadline => SendVoteAsync(request, term, deadline),
            isGranted: vote => vote.Granted,
            cancellationToken);
        if (response is null)
        {
            // The candidate already has a majority, so this member's missing answer can safely count as a refusal.
            return new Result<bool> { Term = term, Value = false };
        }

        return new Result<bool> { Term = response.Term, Value = response.Granted };
    }

    private Task<PreVoteResponse> SendPreVoteAsync(VoteRequest request, long term, TimeSpan deadline)
    {
        if (IsCandidateItself)
        {
            return Task.FromResult(new PreVoteResponse { Term = term, Outcome = PreVoteOutcome.Accepted });
        }

        // The call keeps running even if the candidate stops waiting for its answer.
        return CallMemberAsync(token => Channel.PreVoteAsync(request, deadline, token), CancellationToken.None);
    }

    private Task<VoteResponse> SendVoteAsync(VoteRequest request, long term, TimeSpan deadline)
    {
        if (IsCandidateItself)
        {
            return Task.FromResult(new VoteResponse { Term = term, Granted = true });
        }

        // Like a pre-vote, the call keeps running even if the candidate stops waiting for its answer.
        return CallMemberAsync(token => Channel.VoteAsync(request, deadline, token), CancellationToken.None);
    }

    private static PreVoteResult ToPreVoteResult(PreVoteOutcome outcome) => outcome switch
    {
        PreVoteOutcome.Accepted => PreVoteResult.Accepted,
        PreVoteOutcome.RejectedByLeader => PreVoteResult.RejectedByLeader,
        _ => PreVoteResult.RejectedByFollower,
    };
}
