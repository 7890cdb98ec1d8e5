namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>A leader's log contradicts an entry that is committed on this node.</summary>
/// <param name="CommitIndex">The last entry that this node knows to be committed.</param>
/// <param name="CommitTerm">The term of the entry at <paramref name="CommitIndex"/>.</param>
/// <param name="LeaderNodeId">The leader's node id.</param>
/// <param name="LeaderIndex">The index of the leader's entry that conflicts with this node's committed entries.</param>
/// <param name="LeaderTerm">That entry's term.</param>
internal sealed record HistoryConflict(long CommitIndex, long CommitTerm, ulong LeaderNodeId, long LeaderIndex, long LeaderTerm)
{
    /// <summary>Returns a message that tells the operator what happened and what to do.</summary>
    public string Describe() =>
        $"this node's history conflicts with the leader's: this node has committed the log up to entry {CommitIndex} of term {CommitTerm}, but entry " +
        $"{LeaderIndex} of term {LeaderTerm} on node {LeaderNodeId} contradicts that. Other nodes have lost acknowledged writes, probably because one of them " +
        "was reset to an older copy of its data directory. Keep this node's data directory: it may hold the only copy of those writes. Stop " +
        "the node and save its state with 'vectron-placementdriver salvage'";
}
