namespace Vectron.PlacementDriver.StateMachine.Takeover;

/// <summary>A worker imported from the driver that is being replaced.</summary>
/// <param name="Id">Its existing id, from 1 to <see cref="ImportRule.MaxId"/>.</param>
/// <param name="GrpcAddress">The host:port that gateways connect to.</param>
/// <param name="RaftAddress">The host:port for its Raft traffic. This address identifies the worker.</param>
/// <param name="SearchOnly">Whether it only serves searches and holds no replicas.</param>
/// <param name="Healthy">
/// Whether the old driver received a heartbeat from this worker recently. The import is rejected if an
/// unhealthy worker holds a replica.
/// </param>
public sealed record ImportedWorker(ulong Id, string GrpcAddress, string RaftAddress, bool SearchOnly, bool Healthy);
