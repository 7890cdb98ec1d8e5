namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>A voting member, as seen by the replication pipeline and by the code that confirms leadership.</summary>
internal interface IVotingMember
{
    /// <summary>The member's node id.</summary>
    ulong NodeId { get; }

    /// <summary>False for this node itself.</summary>
    bool IsRemote { get; }

    /// <summary>Asks the member for its current term. Returns null if it does not answer.</summary>
    Task<long?> RequestTermAsync();

    /// <summary>
    /// The replicator that sends entries to the member while this node is the leader. Null if the member is this node.
    /// </summary>
    FollowerReplicator? Replicator { get; }
}
