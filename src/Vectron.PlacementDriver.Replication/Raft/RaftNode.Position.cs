using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>Exposes the current leader and this node's log indexes.</summary>
internal sealed partial class RaftNode
{
    // Whether the current term differs from the term in which this node last became leader. DotNext steps down only
    // after it has written a newer term to disk. If the disk hangs, it never steps down, so this class compares the
    // terms itself.
    private bool IsOutsideLastLedTerm => log.Term != Engine.LeadershipTerm;

    /// <summary>Whether this node is the leader and has committed an entry of its own term.</summary>
    public bool IsLeader => !LeadershipToken.IsCancellationRequested;

    /// <inheritdoc />
    public bool HasOneMember => Engine.Members.Count == 1;

    /// <summary>Cancelled when this node loses leadership. Already cancelled if it is not the leader.</summary>
    public CancellationToken LeadershipToken
    {
        get
        {
            var hasFailed = Failure.IsCompleted;
            if (hasFailed || IsOutsideLastLedTerm)
            {
                return new CancellationToken(canceled: true);
            }

            return Engine.LeadershipToken;
        }
    }

    /// <summary>The term in which this node last became leader, or 0. Proposals must always use this term.</summary>
    public long LeadershipTerm => Engine.LeadershipTerm;

    /// <summary>The leader, as far as this node knows; null during an election.</summary>
    public PeerMember? Leader
    {
        get
        {
            var leader = Engine.Leader;
            var hasLostOwnLeadership = leader is { IsRemote: false } && IsOutsideLastLedTerm;
            return hasLostOwnLeadership ? null : leader;
        }
    }

    /// <inheritdoc />
    /// <remarks>This node has no channel to itself, so it does not matter here whether it still leads.</remarks>
    public IPeerCalls? LeaderClient => Engine.LeaderAtCurrentAddress?.Channel;

    /// <summary>This node's current term, which the log stores.</summary>
    public long Term => log.Term;

    /// <summary>The index of the last entry in the log.</summary>
    public long LastIndex => log.LastEntryIndex;

    /// <summary>The index of the last entry known to be committed.</summary>
    public long CommitIndex => log.LastCommittedEntryIndex;

    /// <summary>The index of the last entry that was applied to the state.</summary>
    public long AppliedIndex => log.LastAppliedIndex;

    /// <summary>The index of the newest snapshot; 0 when there is none.</summary>
    public long SnapshotIndex => Snapshots.Current?.Index ?? 0;
}
