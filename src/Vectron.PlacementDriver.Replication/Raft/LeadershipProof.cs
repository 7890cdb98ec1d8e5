using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// Proves that this node is still the leader. It checks that a majority of the members, including this node, have not
/// entered a newer term. A newer leader would need a vote from one of them, and a node enters a term before it votes in
/// that term (Raft, section 5.4.3). So this node's commit index covers every write that was acknowledged before the
/// check began. Asking a member for its term needs no append, lock or disk access, so reads do not wait for writes.
/// </summary>
/// <remarks>
/// DotNext's read barrier is not safe, for two reasons. On a follower, it asks the leader without involving a majority.
/// Also, DotNext does not always start a new replication round when it is asked to.
/// </remarks>
internal sealed class LeadershipProof(IRaftEngine engine, ulong localNodeId, TimeProvider time)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(10);

    /// <summary>
    /// Returns the commit index after proving leadership. A read that waits until this index is applied is
    /// linearizable. Returns null if this node is not the leader or loses leadership.
    /// </summary>
    /// <param name="witness">
    /// A member that reported this leader's term after the pending reads arrived, and so need not be asked again. Pass
    /// <c>default</c> if there is none. Do not pass a member with another term: it would be neither counted nor asked.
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

        // Check this node's own term last: the node may have entered a newer term meanwhile.
        var isStillLeader = !leadershipToken.IsCancellationRequested && engine.Term == term;
        return isStillLeader ? index : null;
    }

    private async ValueTask<bool> DoesMajorityConfirmAsync(
        long term, TermWitness witness, CancellationToken cancellationToken, CancellationToken leadershipToken)
    {
        var members = engine.VotingMembers;
        var confirmedCount = CountSelfAndWitness(members, term, witness);
        if (IsMajority(confirmedCount, members))
        {
            return true;
        }

        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, leadershipToken);
        var pendingRequests = RequestTermsOfOthers(members, witness);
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

    // This node and the witness count only if they are members.
    private int CountSelfAndWitness(IReadOnlyCollection<IVotingMember> members, long term, TermWitness witness)
    {
        var count = 0;
        foreach (var member in members)
        {
            var hasWitnessedTerm = member.NodeId == witness.NodeId && witness.Term == term;
            if (member.NodeId == localNodeId || hasWitnessedTerm)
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

    private static List<Task<long?>> RequestTermsOfOthers(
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
