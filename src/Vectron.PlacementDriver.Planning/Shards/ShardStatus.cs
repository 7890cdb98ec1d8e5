using System.Collections.Immutable;
using Vectron.PlacementDriver.Planning.Routes;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Planning.Shards;

/// <summary>A shard as gateways see it; see <see cref="ShardRouter.GetRoute"/>.</summary>
/// <param name="Shard">The shard, with the leader and the epoch that gateways get.</param>
/// <param name="Leader">
/// The replica to send writes to, usually the shard's leader; null if the shard has never had a leader.
/// </param>
/// <param name="Targets">The workers to send searches to: replicas in the order of placement, then search-only workers.</param>
/// <param name="IsReady">Whether the shard has a serving leader, and can therefore accept writes.</param>
public sealed record ShardStatus(Shard Shard, Worker? Leader, ImmutableArray<Worker> Targets, bool IsReady);
