namespace Vectron.PlacementDriver.Replication.Storage;

/// <summary>The node that a data directory belongs to. Written once, when the directory is created.</summary>
/// <param name="ClusterNumber">The cluster's number.</param>
/// <param name="NodeId">The node's id.</param>
/// <param name="Incarnation">The directory's random id. A new directory for the same node gets a new id.</param>
internal sealed record DirectoryIdentity(ulong ClusterNumber, ulong NodeId, Guid Incarnation);
