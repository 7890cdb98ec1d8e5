using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Replication.Offline;

/// <summary>Describes a data directory and holds its state at the requested index.</summary>
/// <param name="NodeId">The node that the directory belongs to.</param>
/// <param name="ClusterNumber">The number given by <c>-cluster-id</c>.</param>
/// <param name="ClusterUid">The cluster's random id; empty if the node had not learned it yet.</param>
/// <param name="OldestIndex">
/// The index of the snapshot, which is the oldest available state; 0 if there is no snapshot.
/// </param>
/// <param name="CommitIndex">The last entry that the node knew to be committed.</param>
/// <param name="LastIndex">The last entry in its log. Entries after <paramref name="CommitIndex"/> may or may not be committed.</param>
/// <param name="State">The state at the requested index.</param>
public sealed record OfflineState(
    ulong NodeId,
    ulong ClusterNumber,
    string ClusterUid,
    long OldestIndex,
    long CommitIndex,
    long LastIndex,
    PlacementSnapshot State)
{
    /// <summary>Whether the node had stopped serving because its state differed from the majority's.</summary>
    public bool IsQuarantined { get; init; }
}
