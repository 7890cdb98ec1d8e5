namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>The response from <c>/debug/state</c>.</summary>
/// <param name="NodeId">This node's id.</param>
/// <param name="Role">The node's role, in lower case.</param>
/// <param name="Term">The node's Raft term.</param>
/// <param name="LeaderNodeId">The id of the current leader; 0 if the node knows of no leader.</param>
/// <param name="LastIndex">The index of the last entry in the node's log.</param>
/// <param name="CommitIndex">The last index that the node knows to be committed.</param>
/// <param name="AppliedIndex">The index of the last log entry applied to the node's state.</param>
/// <param name="StateIndex">
/// The index of the last applied entry that contained commands. The state hash is computed at this index.
/// </param>
/// <param name="Revision">The state's revision: the number of changes applied to the state.</param>
/// <param name="ClockUnixMs">The cluster's clock.</param>
/// <param name="ClusterNumber">The cluster's number; 0 before the cluster's first command.</param>
/// <param name="ClusterUid">The cluster's random id; empty before the cluster's first command.</param>
/// <param name="AssignmentsEpoch">The number of changes to the workers' assignments.</param>
/// <param name="Workers">The number of registered workers.</param>
/// <param name="Collections">The number of collections.</param>
/// <param name="Shards">The number of shards, including those that are being deleted.</param>
/// <param name="WaitingFor">Why the node cannot serve; empty if the node is serving.</param>
/// <param name="StateHash">SHA-256 of the canonical state: the same on all nodes that have the same state index.</param>
/// <param name="HeaviestCallers">Who has caused the most work in the last 10 to 20 s, for people.</param>
internal sealed record StateDescription(
    ulong NodeId,
    string Role,
    long Term,
    ulong LeaderNodeId,
    long LastIndex,
    long CommitIndex,
    long AppliedIndex,
    long StateIndex,
    long Revision,
    long ClockUnixMs,
    ulong ClusterNumber,
    string ClusterUid,
    ulong AssignmentsEpoch,
    int Workers,
    int Collections,
    int Shards,
    string WaitingFor,
    string StateHash,
    IReadOnlyList<string> HeaviestCallers);
