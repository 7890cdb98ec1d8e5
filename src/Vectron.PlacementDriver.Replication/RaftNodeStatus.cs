namespace Vectron.PlacementDriver.Replication;

/// <summary>A node's role and progress.</summary>
/// <param name="NodeId">The node's id.</param>
/// <param name="Role">Its role in the cluster.</param>
/// <param name="Term">Its current Raft term.</param>
/// <param name="LeaderNodeId">The leader's node id; 0 if no leader is known.</param>
/// <param name="LastIndex">The index of the last entry in its log.</param>
/// <param name="CommitIndex">The index of the last entry that it knows to be committed.</param>
/// <param name="AppliedIndex">
/// The index of the last entry that it has applied. Configuration entries and empty entries also count.
/// </param>
/// <param name="WaitingFor">Why it is not serving, as a message for operators; empty if it is serving.</param>
public sealed record RaftNodeStatus(
    ulong NodeId,
    RaftRole Role,
    long Term,
    ulong LeaderNodeId,
    long LastIndex,
    long CommitIndex,
    long AppliedIndex,
    string WaitingFor)
{
    /// <summary>Whether it refuses clients because it has founded an empty cluster beside its former one.</summary>
    public bool IsSecondCluster { get; init; }

    /// <summary>Whether it serves and has replayed its log. Until then, it passes through old states.</summary>
    public bool IsUpToDate() => WaitingFor.Length == 0 && AppliedIndex >= CommitIndex;
}
