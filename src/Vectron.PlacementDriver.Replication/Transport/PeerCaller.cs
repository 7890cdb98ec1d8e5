namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>
/// Identifies the caller and the intended recipient of a peer call. The values are sent in the call's metadata.
/// </summary>
/// <param name="ClusterNumber">The cluster's number.</param>
/// <param name="ClusterUid">The cluster's random id; empty until the caller has learned it.</param>
/// <param name="FromNodeId">The calling node.</param>
/// <param name="FromIncarnation">The caller's incarnation.</param>
/// <param name="MembersVersion">The version of the caller's member list; negative if it has no list.</param>
/// <param name="ToNodeId">The node that the caller wants to reach.</param>
/// <param name="ToIncarnation">The expected incarnation of that node.</param>
internal sealed record PeerCaller(
    ulong ClusterNumber, string ClusterUid, ulong FromNodeId, Guid FromIncarnation, long MembersVersion, ulong ToNodeId, Guid ToIncarnation);
