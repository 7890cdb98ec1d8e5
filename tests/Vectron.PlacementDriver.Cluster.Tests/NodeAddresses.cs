namespace Vectron.PlacementDriver.Cluster.Tests;

/// <summary>The addresses on which one node listens, each as host:port.</summary>
internal sealed record NodeAddresses(string Grpc, string Raft, string Http);
