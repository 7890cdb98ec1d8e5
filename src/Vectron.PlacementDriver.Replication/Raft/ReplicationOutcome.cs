namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>The outcome of an entry that was passed to <see cref="RaftNode.ReplicateAsync"/>.</summary>
internal enum ReplicationOutcome
{
    /// <summary>
    /// This node has applied the log up to the entry's index. After a leader change, that index may hold a different
    /// entry, so check that the applied entry has the expected term and proposal id.
    /// </summary>
    IndexApplied,

    /// <summary>
    /// This node is not the leader in the term that the caller passed. Nothing was appended, so the proposal can be
    /// sent to the leader.
    /// </summary>
    NotLeader,

    /// <summary>
    /// The entry may be in the log and may still be committed, by this leader or the next. A retry may run the command
    /// twice, unless the command is idempotent.
    /// </summary>
    Unknown,
}
