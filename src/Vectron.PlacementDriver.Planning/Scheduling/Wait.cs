using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Scheduling;

/// <summary>
/// Why a checker planned no move for a shard. <see cref="WaitExplainer"/> turns the reason into a message.
/// </summary>
/// <param name="Reason">The reason.</param>
/// <param name="Shard">The shard.</param>
/// <param name="WorkerId">The move's source worker, or the worker that the shard is waiting for; 0 for none.</param>
/// <param name="Kind">The kind of move that is wanted.</param>
internal readonly record struct Wait(WaitReason Reason, Shard Shard, ulong WorkerId = 0, MoveKind Kind = MoveKind.Repair)
{
    /// <summary>
    /// For <see cref="WaitReason.NoTarget"/>: after the move, the replica must have fewer neighbours than this limit.
    /// </summary>
    public Neighbours? NeighbourLimit { get; init; }

    /// <summary>
    /// The explanation, for the reasons that do not imply one, such as <see cref="WaitReason.Repair"/>.
    /// </summary>
    public AdviceText? Obstacle { get; init; }
}
