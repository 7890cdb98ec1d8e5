namespace Vectron.PlacementDriver.StateMachine.Peers;

/// <summary>A registered node of the placement driver.</summary>
/// <param name="NodeId">The node's id, at least 1.</param>
/// <param name="GrpcAddress">The host:port that clients connect to.</param>
/// <param name="RaftAddress">The host:port that other nodes connect to.</param>
/// <param name="Incarnation">The random id of the node's data directory.</param>
/// <param name="Version">The version of the node's software.</param>
public sealed record Peer(
    ulong NodeId, string GrpcAddress, string RaftAddress, string Incarnation, string Version);
