namespace Vectron.PlacementDriver.Health.Nodes;

/// <summary>The addresses that a worker registered.</summary>
/// <param name="WorkerId">The worker's id.</param>
/// <param name="Grpc">The address that gateways call.</param>
/// <param name="Raft">The address that other workers call.</param>
/// <param name="IsRetired">Whether the worker's disk was lost.</param>
public sealed record WorkerAddresses(ulong WorkerId, string Grpc, string Raft, bool IsRetired);
