using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// Proves that this node is still the leader, by checking that a majority of the members have not entered a newer term.
/// </summary>
/// <remarks>
/// <para>A newer leader would need a vote from that majority, and a node enters a term before it votes in that term
/// (Raft, section 5.4.3). So this node's commit index covers every write that was acknowledged before the check.</para>
/// <para>Asking a member for its term needs no append, lock or disk access, so reads do not wait for writes.</para>
/// <para>DotNext's own read barrier is not safe. On a follower, it asks the leader without involving a majority. Also,
/// DotNext does not always start a new replication round when it is asked to.</para>
/// </remarks>
internal sealed class LeadershipProof(IRaftEngine engine, ulong localNodeId, TimeProvider time)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(10);

    /// <summary>
    /// Returns the commit index after proving leadership. A read that waits until this index is applied is
    /// linearizable. Returns null if this node is not the leader or loses leadership.
    /// </summary>
    /// <param name="witness">
    /// The follower that asks for the read index, with the term from its request; <c>default</c> if there is none.
    /// The witness is never asked. If its term is this leader's, it confirms. Otherwise it is like a member that does
    /// not answer, so a caller that sees another term should pass <c>default</c>.
    /// </param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    public async ValueTask<long?> GetReadIndexAsync(TermWitness witness, CancellationToken cancellationToken)
    {
        // The engine returns a cancelled token until this node has committed an entry of its own term. Committing that
        // entry also commits all earlier entries.
        var leadershipToken = engine.LeadershipToken;
        if (leadershipToken.IsCancellationRequested)
        {
            return null;
        }

        // The term to confirm is the one in which this node became leader.
        var term = engine.LeadershipTerm;
        var index = engine.CommitIndex;
        try
        {
            while (!await DoesMajorityConfirmAsync(term, witness, cancellationToken, leadershipToken))
            {
                await Task.Delay(RetryDelay, time, leadershipToken).WaitAsync(cancellationToken);
            }
        }
        catch (OperationCanceledException) when (leadershipToken.IsCancellationRequested)
        {
            return null;
        }

        // The majority counted this node without checking its current term, so check that now.
        var isStillLeader = !leadershipToken.IsCancellationRequested && engine.Term == term;
        return isStillLeader ? index : null;
    }

    private async ValueTask<bool> DoesMajorityConfirmAsync(
        long term, TermWitness witness, CancellationToken cancellationToken, CancellationToken leadershipToken)
    {
        var members = engine.VotingMembers;

        // This node and the witness need no request. Of three members, they are already a majority.
        var confirmedCount = CountSelfAndWitness(members, term, witness);
        if (IsMajority(confirmedCount, members))
        {
            return true;
        }

        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, leadershipToken);
        var pendingRequests = AskAllButSelfAndWitness(members, witness);
        while (!IsMajority(confirmedCount, members) && pendingRequests.Count > 0)
        {
            var completedRequest = await Task.WhenAny(pendingRequests).WaitAsync(linked.Token);
            pendingRequests.Remove(completedRequest);

            // A member confirms by reporting this term or an older one. Null means that it did not answer.
            var reportedTerm = await completedRequest;
            if (reportedTerm is { } memberTerm && memberTerm <= term)
            {
                confirmedCount++;
            }
        }

        return IsMajority(confirmedCount, members);
    }

    private int CountSelfAndWitness(IReadOnlyCollection<IVotingMember> members, long term, TermWitness witness)
    {
        var count = 0;
        foreach (var member in members)
        {
            // This node may have been elected again since the caller compared the terms.
            var isWitnessOfThisTerm = member.NodeId == witness.NodeId && witness.Term == term;
            if (member.NodeId == localNodeId || isWitnessOfThisTerm)
            {
                count++;
            }
        }

        return count;
    }

    private static bool IsMajority(int confirmedCount, IReadOnlyCollection<IVotingMember> members)
    {
        return confirmedCount * 2 > members.Count;
    }

    private static List<Task<long?>> AskAllButSelfAndWitness(
        IReadOnlyCollection<IVotingMember> members, TermWitness witness)
    {
        var requests = new List<Task<long?>>(members.Count);
        foreach (var member in members)
        {
            if (member.IsRemote && member.NodeId != witness.NodeId)
            {
                requests.Add(member.RequestTermAsync());
            }
        }

        return requests;
    }
}
