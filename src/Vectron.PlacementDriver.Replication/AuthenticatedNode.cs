namespace Vectron.PlacementDriver.Replication;

/// <summary>
/// The node identified by a connection's certificate. When a node connects to the Raft address, the certificate check
/// stores this record in the connection's feature collection. Calls over that connection must come from that node.
/// </summary>
/// <param name="NodeId">The node's id, at least 1.</param>
public sealed record AuthenticatedNode(ulong NodeId);
