using System.Text.Json.Serialization;

namespace Vectron.PlacementDriver.StateMachine.Workers.Liveness;

/// <summary>A worker that was silent at the leader's last check.</summary>
/// <param name="WorkerId">The worker.</param>
/// <param name="LastHeartbeatUnixMs">The time of its last heartbeat, as known at that check.</param>
[method: JsonConstructor]
public readonly record struct SilentWorker(ulong WorkerId, long LastHeartbeatUnixMs);
