namespace Vectron.PlacementDriver.Replication;

/// <summary>
/// The node that a connection's certificate identifies. The certificate check stores this record in the feature
/// collection of each connection to the Raft address. Calls over such a connection must come from that node.
/// </summary>
/// <param name="NodeId">The node's id, at least 1.</param>
public sealed record AuthenticatedNode(ulong NodeId);
