using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.StateMachine.Placement.Deciders;

/// <summary>Ensures that a worker gets at most one replica of a shard.</summary>
internal sealed class MemberDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "member";

    /// <inheritdoc/>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersHavingShard.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request)
    {
        if (request.Shard!.IsHost(request.Worker.Id))
        {
            return Verdict.No;
        }

        // A move that removes its source first has a target that is not a host yet.
        var isTargetOfMove = request.Shard.Move?.TargetId == request.Worker.Id;
        return isTargetOfMove ? Verdict.No : Verdict.Yes;
    }

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request) =>
        Evaluate(request) == Verdict.Yes
            // The worker does not hold the shard and is not the target of its move.
            ? MessageCode.DeciderNothingOfShard.With(request.Worker.Id, request.Shard!.Id)
            : MessageCode.DeciderHasShard.With(request.Worker.Id, request.Shard!.Id);
}
