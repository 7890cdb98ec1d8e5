namespace Vectron.PlacementDriver.Domain.Peers;

/// <summary>A registered node of the placement driver.</summary>
/// <param name="NodeId">At least 1.</param>
/// <param name="GrpcAddress">host:port for clients.</param>
/// <param name="RaftAddress">host:port for other nodes.</param>
/// <param name="Incarnation">The random id of the node's data directory.</param>
/// <param name="Version">The version of the node's software.</param>
public sealed record Peer(
    ulong NodeId, string GrpcAddress, string RaftAddress, string Incarnation, string Version);
