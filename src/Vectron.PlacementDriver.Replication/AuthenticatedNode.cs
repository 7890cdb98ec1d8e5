namespace Vectron.PlacementDriver.Replication;

/// <summary>
/// The node that a connection's certificate identifies. The certificate check stores this record as a feature of each
/// connection to the raft address. Calls over such a connection must come from that node.
/// </summary>
/// <param name="NodeId">At least 1.</param>
public sealed record AuthenticatedNode(ulong NodeId);
