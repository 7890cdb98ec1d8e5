using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Placement.Deciders;

/// <summary>A request to place a replica of a shard on a worker. The deciders evaluate it.</summary>
/// <param name="Context">The state and the moves in progress.</param>
/// <param name="Worker">The worker that would get the replica.</param>
/// <param name="Shard">The shard; null for a shard that does not exist yet.</param>
/// <param name="Kind">The kind of move that needs the replica; null for a new shard.</param>
/// <param name="SourceId">The worker whose replica would be replaced; 0 for none.</param>
internal readonly record struct PlacementRequest(
    PlacementContext Context, Worker Worker, Shard? Shard = null, MoveKind? Kind = null, ulong SourceId = 0);
