using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Protocol.Peer.V1;

namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// Sends a candidate's pre-vote and vote requests to this member. If the candidate stops waiting, the answer counts as
/// a no.
/// </summary>
internal sealed partial class PeerMember
{
    /// <inheritdoc />
    public async Task<Result<PreVoteResult>> PreVoteAsync(long term, long lastLogIndex, long lastLogTerm, CancellationToken cancellationToken)
    {
        var request = cluster.NewVoteRequest(term, lastLogIndex, lastLogTerm);
        var response = await cluster.VoteRounds.AskAsync(
            Id, term, isPreVote: true,
            deadline => Channel is null
                ? Task.FromResult(new PreVoteResponse { Term = term, Outcome = PreVoteOutcome.Accepted })
                : GuardAsync(linked => Channel.PreVoteAsync(request, deadline, linked), CancellationToken.None),
            answer => answer.Outcome is PreVoteOutcome.Accepted,
            cancellationToken);

        // The member refuses every pre-vote until this node has caught up with its term. DotNext ignores the term in
        // the answer, so adopt it here.
        if (response?.Term > term + 1)
        {
            await cluster.EnterTermAsync(Id, response.Term, cancellationToken);
        }

        return new Result<PreVoteResult> { Term = response?.Term ?? term, Value = Read(response?.Outcome) };
    }

    /// <inheritdoc />
    public async Task<Result<bool>> VoteAsync(long term, long lastLogIndex, long lastLogTerm, CancellationToken cancellationToken)
    {
        if (Channel is null)
        {
            cluster.RecordSelfVote(term);
        }

        var request = cluster.NewVoteRequest(term, lastLogIndex, lastLogTerm);
        var response = await cluster.VoteRounds.AskAsync(
            Id, term, isPreVote: false,
            deadline => Channel is null
                ? Task.FromResult(new VoteResponse { Term = term, Granted = true })
                : GuardAsync(linked => Channel.VoteAsync(request, deadline, linked), CancellationToken.None),
            answer => answer.Granted,
            cancellationToken);
        return new Result<bool> { Term = response?.Term ?? term, Value = response is { Granted: true } };
    }

    private static PreVoteResult Read(PreVoteOutcome? outcome) => outcome switch
    {
        PreVoteOutcome.Accepted => PreVoteResult.Accepted,
        PreVoteOutcome.RejectedByLeader => PreVoteResult.RejectedByLeader,
        _ => PreVoteResult.RejectedByFollower,
    };
}
