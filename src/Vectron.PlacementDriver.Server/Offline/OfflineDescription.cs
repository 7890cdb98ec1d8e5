namespace Vectron.PlacementDriver.Server.Offline;

/// <summary>The output of the <c>inspect</c> subcommand.</summary>
/// <param name="Kind"><c>directory</c> or <c>backup</c>.</param>
/// <param name="NodeId">The node that owns the directory; 0 for a backup.</param>
/// <param name="OldestIndex">The oldest log index at which the state can still be read.</param>
/// <param name="CommitIndex">The last index that the node knew to be committed.</param>
/// <param name="LastIndex">The last index in the log.</param>
/// <param name="StateIndex">The index of the last applied entry that had commands.</param>
/// <param name="Revision">The state's revision: the number of changes applied to the state.</param>
/// <param name="ClockUnixMs">The cluster's clock.</param>
/// <param name="ClusterNumber">The cluster's number, as set by <c>-cluster-id</c>.</param>
/// <param name="ClusterUid">The cluster's random id.</param>
/// <param name="AssignmentsEpoch">The number of changes to the workers' assignments.</param>
/// <param name="Workers">The number of registered workers.</param>
/// <param name="Collections">The number of collections.</param>
/// <param name="Shards">The number of shards, including those that are being deleted.</param>
/// <param name="StateHash">The SHA-256 hash of the serialized state. Equal states have equal hashes.</param>
internal sealed record OfflineDescription(
    string Kind,
    ulong NodeId,
    long OldestIndex,
    long CommitIndex,
    long LastIndex,
    long StateIndex,
    long Revision,
    long ClockUnixMs,
    ulong ClusterNumber,
    string ClusterUid,
    ulong AssignmentsEpoch,
    int Workers,
    int Collections,
    int Shards,
    string StateHash);
