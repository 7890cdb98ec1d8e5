using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Routes;

/// <summary>The shard and worker that a request is routed to.</summary>
/// <param name="Shard">The shard that owns the key.</param>
/// <param name="Worker">The worker to call; null if no replica is currently serving.</param>
public readonly record struct ShardRoute(Shard Shard, Worker? Worker);
