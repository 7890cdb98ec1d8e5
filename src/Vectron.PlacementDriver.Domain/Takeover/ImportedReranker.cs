namespace Vectron.PlacementDriver.Domain.Takeover;

/// <summary>A reranker imported from the driver that is being replaced.</summary>
/// <param name="Id">Its existing id, from 1 to <see cref="ImportRule.HighestId"/>.</param>
/// <param name="GrpcAddress">host:port that gateways dial. Identifies the reranker.</param>
public sealed record ImportedReranker(ulong Id, string GrpcAddress);
