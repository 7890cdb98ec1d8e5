using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>The conditions that a shard must meet before any move can start.</summary>
internal static class MoveStartRule
{
    /// <summary>Finds the reason why a shard cannot start a move.</summary>
    /// <returns>The reason; null if a move may start.</returns>
    public static CodedMessage? FindObstacle(IPlacementState state, Shard shard) => shard switch
    {
        { Retiring: true } => MessageCode.CollectionOfShardDeleted.With(shard.Id),
        { Move: { } move } => MessageCode.MoveUnderWay.With(MoveName.Of(shard.Id, move)),
        { ReshapeId: not 0 } => MessageCode.ShardBeingReshaped.With(shard.Id, shard.ReshapeId),
        { Bootstrapped: false } => MessageCode.ShardNeverLed.With(shard.Id), // The shard has never had a leader.
        _ => BasicWorkers.FindObstacle(state, shard),
    };

    /// <summary>
    /// Whether a shard is intact: it has as many replicas as it should, and all of them are live. Balancing moves and
    /// manual moves require an intact shard.
    /// </summary>
    internal static bool IsIntact(IPlacementState state, Shard shard) =>
        shard.Replicas.Length == shard.ReplicationFactor
        && shard.LearnerId is null
        && state.CountLiveReplicas(shard) == shard.Replicas.Length;

    /// <summary>Explains why a shard is not intact; null if the shard is intact.</summary>
    internal static CodedMessage? ExplainIfNotIntact(IPlacementState state, Shard shard)
    {
        if (IsIntact(state, shard))
        {
            return null;
        }

        if (shard.LearnerId is { } learnerId)
        {
            return MessageCode.ShardHasLearner.With(shard.Id, learnerId);
        }

        var liveCount = state.CountLiveReplicas(shard);
        return MessageCode.ShardNotIntact.With(shard.Id, liveCount, shard.Replicas.Length, shard.ReplicationFactor);
    }
}
