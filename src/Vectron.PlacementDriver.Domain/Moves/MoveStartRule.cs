using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Moves;

/// <summary>Decides in which shards a move may start, whatever its kind.</summary>
public static class MoveStartRule
{
    /// <summary>Finds what prevents a move from starting in a shard.</summary>
    /// <returns>A sentence, or null.</returns>
    public static CodedMessage? FindObstacle(IPlacementState state, Shard shard) => shard switch
    {
        { Retiring: true } => MessageCode.CollectionOfShardDeleted.With(shard.Id),
        { Move: { } move } => MessageCode.MoveUnderWay.With(MoveName.Of(shard.Id, move)),
        { ReshapeId: not 0 } => MessageCode.ShardBeingReshaped.With(shard.Id, shard.ReshapeId),
        { Bootstrapped: false } => MessageCode.ShardNeverLed.With(shard.Id),
        _ => BasicWorkers.FindObstacle(state, shard),
    };
}
