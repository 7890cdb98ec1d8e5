using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Moves;

/// <summary>A move that a planner wants to start, with the epoch that the plan is based on.</summary>
/// <param name="ShardId">The shard.</param>
/// <param name="Kind">The kind of move.</param>
/// <param name="SourceId">The worker whose replica leaves; 0 if the move only adds a replica.</param>
/// <param name="TargetId">The worker that gets a replica; 0 if the move only removes a replica.</param>
/// <param name="Epoch">The shard's epoch in the state that the plan is based on.</param>
/// <param name="Reason">The planner's reason, for operators.</param>
public sealed record MoveStart(
    ulong ShardId, MoveKind Kind, ulong SourceId, ulong TargetId, ulong Epoch, CodedMessage Reason)
{
    /// <summary>The move's <see cref="ShardMove.Cause"/>; null for none.</summary>
    public MoveCause? Cause { get; init; }

    /// <summary>Returns the move with a cause, if the feature level knows causes.</summary>
    internal MoveStart WithCause(MoveCause? cause, int featureLevel) =>
        featureLevel >= Level13.DecidingFields ? this with { Cause = cause } : this;
}
