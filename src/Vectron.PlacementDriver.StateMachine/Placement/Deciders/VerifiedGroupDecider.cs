using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;

namespace Vectron.PlacementDriver.StateMachine.Placement.Deciders;

/// <summary>Gives no worker a new node id while the shard's group may have members that the state lacks.</summary>
internal sealed class VerifiedGroupDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "verified-group";

    /// <inheritdoc/>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersAwaitingGroup.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request) =>
        ReturnRule.MayEraseMember(request.Context.State, request.Shard!, request.Worker) ? Verdict.No : Verdict.Yes;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request)
    {
        var code = Evaluate(request) == Verdict.Yes ? MessageCode.DeciderGroupVerified : MessageCode.GroupNotVerified;
        return code.With(request.Shard!.Id);
    }
}
