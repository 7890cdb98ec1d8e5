namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// Sends the leader's entries while earlier entries are still in flight, and commits the entries that a majority has
/// stored (Ongaro, sections 3.5 and 10.2.2). DotNext on its own waits for a member's answer before sending it more
/// entries. Without this pipeline, a write would first have to wait for the previous answer. Between distant nodes, it
/// would then take about one and a half round trips instead of one. DotNext's replication rounds still run alongside
/// the pipeline. They serve as heartbeats, and after an outage they find where a member's log ends.
/// </summary>
/// <remarks>
/// <para>
/// As in DotNext, the leader counts itself towards the majority as soon as an entry is in its log, even before the log
/// is flushed to disk. However, the entry is applied and acknowledged only after that flush.
/// </para>
/// <para>
/// After appending an entry, the leader checks its term, and counts itself only if the term is unchanged. This check
/// works because a node always adopts a candidate's newer term first, and only then compares logs to decide its vote.
/// An unchanged term therefore means that this node has not yet compared logs with a newer candidate. Any later
/// comparison will include the entry, so this node will not vote for a candidate that lacks it. As a result, an entry
/// stored on a majority stays committed, even if this node loses its leadership before it updates the commit index.
/// </para>
/// </remarks>
internal sealed class ReplicationPipeline(IRaftEngine engine)
{
    private const int MaxMembers = 16;

    /// <summary>Whether the pipeline can currently send an entry of this term to a majority.</summary>
    public bool CanReachMajority(long term)
    {
        var members = engine.VotingMembers;
        var reachableCount = 0;
        foreach (var member in members)
        {
            // A follower has a sent index only while its log is known to match the leader's log.
            var isReachable = !member.IsRemote || member.Replicator?.Sender.GetSentIndex(term) is not null;
            reachableCount += isReachable ? 1 : 0;
        }

        return members.Count > 1 && reachableCount * 2 > members.Count;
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
                member.Replicator?.SendCommitIndex(index);
            }
        }
    }

    /// <summary>Commits the entries that a majority has stored. Called whenever a member answers.</summary>
    public void AdvanceCommitIndex()
    {
        var term = engine.LeadershipTerm;

        // The last index must be read before the log's term is checked; see the remarks on this class.
        var localIndex = engine.LastIndex;
        Interlocked.MemoryBarrier();
        var members = engine.VotingMembers;

        // Term 0 means that this node has never been the leader.
        if (term == 0 || engine.Term != term || members.Count > MaxMembers)
        {
            return;
        }

        // GetMatchIndex returns 0 unless the follower's matched entry is of this term, because only such entries may be
        // committed by counting members (Raft, section 5.4.2).
        Span<long> matchIndexes = stackalloc long[MaxMembers];
        var count = 0;
        foreach (var member in members)
        {
            matchIndexes[count++] = member.IsRemote ? (member.Replicator?.Sender.GetMatchIndex(term) ?? 0) : localIndex;
        }

        matchIndexes = matchIndexes[..count];
        matchIndexes.Sort();

        // The lower median is the highest index that a majority of the members have stored.
        var majorityIndex = count == 0 ? 0 : matchIndexes[(count - 1) / 2];
        if (majorityIndex > engine.CommitIndex)
        {
            _ = CommitAsync(majorityIndex);
        }
    }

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
