namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// Lets the leader send entries while earlier entries are still in flight (Ongaro, sections 3.5 and 10.2.2). Each
/// follower has a replicator that sends to it. This class wakes the replicators and commits what a majority has stored.
/// </summary>
/// <remarks>
/// <para>DotNext on its own waits for a member's answer before sending it more entries. Between distant nodes, a write
/// would then take about one and a half round trips instead of one.</para>
/// <para>DotNext's replication rounds still run alongside the pipeline. They serve as heartbeats, and after an outage
/// they find where a member's log ends.</para>
/// </remarks>
internal sealed class ReplicationPipeline(IRaftEngine engine)
{
    // The size of a buffer on the stack. In a larger cluster, only DotNext's replication rounds would commit entries.
    private const int MaxMembers = 16;

    /// <summary>Whether the pipeline can currently send an entry of this term to a majority.</summary>
    public bool CanReachMajority(long term)
    {
        var members = engine.VotingMembers;
        var reachableCount = 0;
        foreach (var member in members)
        {
            if (IsReachable(member, term))
            {
                reachableCount++;
            }
        }

        // The pipeline commits only when a follower answers, so a single node cannot use it.
        var hasFollowers = members.Count > 1;
        return hasFollowers && reachableCount * 2 > members.Count;
    }

    private static bool IsReachable(IVotingMember member, long term)
    {
        if (!member.IsRemote)
        {
            return true;
        }

        // A follower has a sent index only while its log is known to match the leader's log.
        return member.Replicator?.Sender.GetSentIndex(term) is not null;
    }

    /// <summary>Signals that the log has grown, or that more of it is committed.</summary>
    public void WakeReplicators()
    {
        foreach (var member in engine.VotingMembers)
        {
            member.Replicator?.Wake();
        }
    }

    /// <summary>Sends the commit index to a member that is waiting to apply the entry at the given index.</summary>
    public void SendCommitIndex(ulong nodeId, long index)
    {
        foreach (var member in engine.VotingMembers)
        {
            if (member.NodeId == nodeId)
            {
                member.Replicator?.OnMemberAwaits(index);
            }
        }
    }

    /// <summary>Commits the entries that a majority has stored. Called whenever a member answers.</summary>
    /// <remarks>
    /// <para>As in DotNext, the leader counts its own copy of an entry even before the log is flushed to disk. The
    /// entry is applied and acknowledged only after that flush.</para>
    /// <para>The leader must not count its copy if it has already voted for a candidate that lacks the entry. A node
    /// enters a newer term before it votes. So this method reads the last index first and the current term afterwards,
    /// which reveals such a vote. A later vote is harmless, because it takes the entry into account.</para>
    /// </remarks>
    public void AdvanceCommitIndex()
    {
        // The term in which this node last became leader. It stays the same when the current term moves on.
        var term = engine.LeadershipTerm;
        var localIndex = engine.LastIndex;

        // The barrier keeps the read of the last index ahead of the read of the current term, engine.Term.
        Interlocked.MemoryBarrier();
        var members = engine.VotingMembers;
        var hasNeverLed = term == 0;
        if (hasNeverLed || engine.Term != term)
        {
            return;
        }

        if (members.Count > MaxMembers)
        {
            return;
        }

        var majorityIndex = GetMajorityIndex(members, term, localIndex);
        if (majorityIndex > engine.CommitIndex)
        {
            _ = CommitAsync(majorityIndex);
        }
    }

    // Returns the highest index that a majority of the members have stored.
    private static long GetMajorityIndex(IReadOnlyCollection<IVotingMember> members, long term, long localIndex)
    {
        Span<long> buffer = stackalloc long[MaxMembers];
        var count = 0;
        foreach (var member in members)
        {
            buffer[count] = member.IsRemote ? GetCommittableIndex(member, term) : localIndex;
            count++;
        }

        if (count == 0)
        {
            return 0;
        }

        // More than half of the indexes are at or above the lower median.
        var matchIndexes = buffer[..count];
        matchIndexes.Sort();
        return matchIndexes[(count - 1) / 2];
    }

    // Returns the last entry that the follower has stored if that entry is of this term, and otherwise 0. Only entries
    // of the leader's own term may be committed by counting members (Raft, section 5.4.2).
    private static long GetCommittableIndex(IVotingMember follower, long term) =>
        follower.Replicator?.Sender.GetCommittableIndex(term) ?? 0;

    private async Task CommitAsync(long index)
    {
        try
        {
            await engine.CommitAsync(index, engine.Lifetime);
            WakeReplicators();
        }
        catch (Exception e) when (e is OperationCanceledException || EntryWriter.IsLogFailure(e))
        {
            // The node is stopping or its disk has failed. The log reports disk failures to the watchdog.
        }
    }
}
