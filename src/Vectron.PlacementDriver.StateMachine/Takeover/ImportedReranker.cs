namespace Vectron.PlacementDriver.StateMachine.Takeover;

/// <summary>A reranker imported from the driver that is being replaced.</summary>
/// <param name="Id">Its existing id, from 1 to <see cref="ImportRule.MaxId"/>.</param>
/// <param name="GrpcAddress">The host:port that gateways connect to. This address identifies the reranker.</param>
public sealed record ImportedReranker(ulong Id, string GrpcAddress);
