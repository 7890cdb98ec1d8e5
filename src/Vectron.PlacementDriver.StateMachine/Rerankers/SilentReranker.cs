using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Rerankers;

/// <summary>A reranker that was silent at the leader's last check.</summary>
/// <param name="RerankerId">The reranker.</param>
/// <param name="LastHeartbeatUnixMs">The time of its last heartbeat, as known at that check.</param>
[method: JsonConstructor]
public readonly record struct SilentReranker(ulong RerankerId, long LastHeartbeatUnixMs);
