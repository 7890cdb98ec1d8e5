using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Asks the deciders whether a worker may get a replica of a shard.</summary>
/// <param name="Context">The state and the moves in progress.</param>
/// <param name="Worker">The worker, as it is in that state.</param>
/// <param name="Shard">The shard; null for a shard that does not exist yet.</param>
/// <param name="Kind">Why a replica is wanted; null for a new shard.</param>
/// <param name="SourceId">The worker whose replica would be replaced; 0 for none.</param>
public readonly record struct PlacementQuestion(
    PlacementContext Context, Worker Worker, Shard? Shard = null, MoveKind? Kind = null, ulong SourceId = 0);
