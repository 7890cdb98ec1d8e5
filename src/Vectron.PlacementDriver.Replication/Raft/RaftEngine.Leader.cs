using DotNext.Net.Cluster.Consensus.Raft;
using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>Follows the changes of leader, and records what this node needs when it becomes the leader.</summary>
internal sealed partial class RaftEngine
{
    private long leadershipTerm;

    // Every failed election reports again that there is no leader. OnLeaderChanged uses this flag to log that once.
    private bool isLeaderLossLogged;

    /// <summary>
    /// Raised when the leader changes or is lost. Handlers run under Raft's own lock, so they must do nothing but wake
    /// up other tasks.
    /// </summary>
    public event Action? LeadershipChanged;

    /// <summary>
    /// The leader with its current address; null if none is known. <see cref="RaftCluster{TMember}.Leader"/> may still
    /// return a member object with the old address.
    /// </summary>
    public PeerMember? LeaderAtCurrentAddress => Leader is { } leader ? TryGetMember(leader.Id) : null;

    /// <summary>
    /// The term in which this node last became leader. Give new entries this term rather than the log's current term,
    /// which may already belong to the next leader. Otherwise two different entries could get the same index and term,
    /// and Raft would never reconcile them.
    /// </summary>
    public long LeadershipTerm => Volatile.Read(ref leadershipTerm);

    /// <summary>
    /// Where this node's first replication round as leader starts: the index that DotNext chooses, and the earlier
    /// index that <see cref="PeerMember"/> puts in its place.
    /// </summary>
    /// <remarks>
    /// Suppose that entry 98 is the last committed one, and the new leader has appended entry 101, the empty entry of
    /// its term. DotNext would start at 102, which every follower rejects because it lacks 101. We start at 99, the
    /// first uncommitted entry.
    /// </remarks>
    public (long DotNextStartIndex, long StartIndex) FirstRound { get; private set; }

    // DotNext calls this handler. The leader is null if none is known.
    private void OnLeaderChanged(RaftCluster<PeerMember> cluster, PeerMember? leader)
    {
        ReplicationMetrics.LeaderChanges.Add(1);
        if (leader is { IsRemote: false })
        {
            BeginOwnLeadership();
        }

        LogLeaderChange(leader);
        if (leader is not null)
        {
            VoteRounds.ResetBackoff();
        }

        isLeaderLossLogged = leader is null;
        LeadershipChanged?.Invoke();
    }

    private void BeginOwnLeadership()
    {
        PlanFirstRound();
        Volatile.Write(ref leadershipTerm, AuditTrail.Term);
        ReplicationMetrics.ElectionsWon.Add(1);
    }

    private void PlanFirstRound()
    {
        // The round goes back at most this far from the empty entry, even if older entries are uncommitted too.
        const int MaxResentEntries = 16;

        var emptyEntryIndex = AuditTrail.LastEntryIndex;
        var firstUncommittedIndex = AuditTrail.LastCommittedEntryIndex + 1;
        var startIndex = Math.Max(firstUncommittedIndex, emptyEntryIndex - MaxResentEntries);
        FirstRound = (DotNextStartIndex: emptyEntryIndex + 1, StartIndex: startIndex);
    }

    private void LogLeaderChange(PeerMember? leader)
    {
        var localNodeId = local.Identity.NodeId;
        if (leader is null)
        {
            if (!isLeaderLossLogged)
            {
                ConsensusLog.NoLeader(Logger, localNodeId, AuditTrail.Term);
            }
        }
        else if (leader.IsRemote)
        {
            ConsensusLog.Follows(Logger, localNodeId, leader.Identity.NodeId, AuditTrail.Term);
        }
        else
        {
            ConsensusLog.Leads(Logger, localNodeId, AuditTrail.Term);
        }
    }
}
