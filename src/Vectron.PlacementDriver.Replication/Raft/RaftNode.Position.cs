using Vectron.PlacementDriver.Replication.Transport;

namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>Who leads, and how far this node's log has come.</summary>
internal sealed partial class RaftNode
{
    /// <summary>Whether this node leads and has committed an entry of its own term.</summary>
    public bool IsLeader => !LeadershipToken.IsCancellationRequested;

    /// <summary>Cancelled when this node's leadership ends, and from the start when it does not lead.</summary>
    public CancellationToken LeadershipToken =>
        Broken.IsCompleted || IsDeposed ? new CancellationToken(canceled: true) : Engine.LeadershipToken;

    /// <summary>The term of this node's latest leadership; 0 when it never led. The only term to stamp proposals with.</summary>
    public long LeadershipTerm => Engine.LeadershipTerm;

    /// <summary>The member that leads, as far as this node knows; null during an election.</summary>
    public PeerMember? Leader => Engine.Leader is { } leader && (leader.IsRemote || !IsDeposed) ? leader : null;

    /// <inheritdoc />
    public IPeerCalls? LeaderCalls => Engine.LeadingMember?.Channel;

    /// <summary>The log's term.</summary>
    public long Term => log.Term;

    /// <summary>The last entry in the log.</summary>
    public long LastIndex => log.LastEntryIndex;

    /// <summary>The last entry known to be committed.</summary>
    public long CommitIndex => log.LastCommittedEntryIndex;

    /// <summary>The last entry that the state contains.</summary>
    public long AppliedIndex => log.LastAppliedIndex;

    /// <summary>The index of the newest snapshot; 0 when there is none.</summary>
    public long SnapshotIndex => Snapshots.Current?.Index ?? 0;

    // The library ends a leadership only once the later term is on disk, which never happens if the disk hangs.
    private bool IsDeposed => log.Term != Engine.LeadershipTerm;
}
