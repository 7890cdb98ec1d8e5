namespace Vectron.PlacementDriver.Testing.Processes;

/// <summary>The addresses on which one node listens, each as host:port.</summary>
public sealed record NodeAddresses(string Grpc, string Raft, string Http);
