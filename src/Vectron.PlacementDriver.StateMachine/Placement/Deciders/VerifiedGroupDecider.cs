using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.StateMachine.Placement.Deciders;

/// <summary>Gives no worker a new node id while the shard's group may have members that the state lacks.</summary>
internal sealed class VerifiedGroupDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "verified-group";

    /// <inheritdoc/>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersAwaitingGroup.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request)
    {
        var (state, shard) = (request.Context.State, request.Shard!);
        if (!ReturnRule.MayEraseMember(state, shard, request.Worker))
        {
            return Verdict.Yes;
        }

        // Such a move gives out the id only after the leader has reported the removal, and then checks again.
        var removesFirst = request.SourceId != 0 && !state.IsLive(shard, request.SourceId);
        return removesFirst ? Verdict.Yes : Verdict.No;
    }

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request)
    {
        var code = Evaluate(request) == Verdict.Yes ? MessageCode.DeciderGroupVerified : MessageCode.GroupNotVerified;
        return code.With(request.Shard!.Id);
    }
}
