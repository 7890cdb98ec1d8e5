using System.Collections.Immutable;

namespace Vectron.PlacementDriver.StateMachine.Workers.Replicas;

/// <summary>The shards that a worker does not serve although it sends heartbeats.</summary>
/// <param name="WorkerId">The worker.</param>
/// <param name="Shards">The shard ids, ascending; empty when the worker serves all its shards again.</param>
public readonly record struct HungReplicas(ulong WorkerId, ImmutableArray<ulong> Shards);
