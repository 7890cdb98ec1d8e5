namespace Vectron.PlacementDriver.Server.Page;

/// <summary>What the web page shows about the node that serves it.</summary>
/// <param name="Id">The node's id.</param>
/// <param name="Role">The node's Raft role: leader, follower, candidate or stopped.</param>
/// <param name="Term">The node's Raft term.</param>
/// <param name="Leader">The id of the current leader; 0 if the node knows of no leader.</param>
/// <param name="LastIndex">The index of the last entry in the node's log.</param>
/// <param name="CommitIndex">The index of the last entry known to be committed.</param>
/// <param name="AppliedIndex">The index of the last log entry applied to the node's state.</param>
/// <param name="WaitingFor">Why the node cannot serve; empty if the node is serving.</param>
/// <param name="Version">The node's software version.</param>
internal sealed record PageNode(
    ulong Id,
    string Role,
    long Term,
    ulong Leader,
    long LastIndex,
    long CommitIndex,
    long AppliedIndex,
    string WaitingFor,
    string Version)
{
    /// <summary>For how long the node gives stale routes without a leader, in milliseconds.</summary>
    public long StaleRoutesMs { get; init; }
}
