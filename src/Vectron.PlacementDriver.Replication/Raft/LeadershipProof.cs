using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// Proves that this node is still the leader, by checking that a majority, including itself, is still in its term. A
/// newer leader would need a vote from that majority, and a node enters a term before it votes in that term (Raft,
/// section 5.4.3). So this node's commit index covers every write that was acknowledged before the check began. Asking
/// for a term needs no append, lock or disk access, so reads do not wait for writes.
/// </summary>
/// <remarks>
/// DotNext's read barrier is not safe. On a follower it asks the leader without involving a majority, and forcing a
/// replication round does not always start a new round.
/// </remarks>
internal sealed class LeadershipProof(IRaftEngine engine, ulong self, TimeProvider time)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(10);

    /// <summary>
    /// Returns the commit index after proving leadership. A read that waits until this index is applied is
    /// linearizable. Returns null if this node is not the leader or loses leadership.
    /// </summary>
    /// <param name="witness">
    /// A member that has reported its term since the reads arrived, and so need not be asked; default for none.
    /// </param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    public async ValueTask<long?> GetReadIndexAsync(TermWitness witness, CancellationToken cancellationToken)
    {
        // The token stays cancelled until an entry of this node's term is committed, which also commits all earlier
        // entries.
        var leadership = engine.LeadershipToken;
        if (leadership.IsCancellationRequested)
        {
            return null;
        }

        var term = engine.LeadershipTerm;
        var index = engine.CommitIndex;
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, leadership);
        try
        {
            while (!await IsMajorityInTermAsync(term, witness, linked.Token))
            {
                await Task.Delay(RetryPause, time, linked.Token);
            }
        }
        catch (OperationCanceledException) when (leadership.IsCancellationRequested)
        {
            return null;
        }

        // Check this node's own term last: the node may have entered a newer term meanwhile.
        return leadership.IsCancellationRequested || engine.Term != term ? null : index;
    }

    private async ValueTask<bool> IsMajorityInTermAsync(long term, TermWitness witness, CancellationToken cancellationToken)
    {
        var members = engine.Electors;
        var pendingAnswers = new List<Task<long?>>(members.Count);
        var known = 0;
        foreach (var member in members)
        {
            if (member.NodeId == self || (member.NodeId == witness.NodeId && witness.Term == term))
            {
                known++;
            }
        }

        foreach (var member in members)
        {
            if (known * 2 <= members.Count && member.IsRemote && member.NodeId != witness.NodeId)
            {
                pendingAnswers.Add(member.AskTermAsync());
            }
        }

        while (known * 2 <= members.Count && pendingAnswers.Count > 0)
        {
            var answered = await Task.WhenAny(pendingAnswers).WaitAsync(cancellationToken);
            pendingAnswers.Remove(answered);
            known += await answered is { } seen && seen <= term ? 1 : 0;
        }

        return known * 2 > members.Count;
    }
}
