namespace Vectron.PlacementDriver.Replication.Transport;

/// <summary>The two ends of a peer's call, as named in its metadata.</summary>
/// <param name="Cluster">The cluster's number.</param>
/// <param name="ClusterUid">The cluster's random id; empty until the caller has learned it.</param>
/// <param name="From">The calling node.</param>
/// <param name="FromIncarnation">The caller's incarnation.</param>
/// <param name="MembersVersion">The version of the caller's member list; negative if it has no list.</param>
/// <param name="To">The node that the caller wants to reach.</param>
/// <param name="ToIncarnation">The expected incarnation of that node.</param>
internal sealed record PeerCaller(
    ulong Cluster, string ClusterUid, ulong From, Guid FromIncarnation, long MembersVersion, ulong To, Guid ToIncarnation);
