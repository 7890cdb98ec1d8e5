using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Repairs;

namespace Vectron.PlacementDriver.StateMachine.Placement.Deciders;

/// <summary>
/// Prevents a move from replacing an existing replica, or a former member's old copy, with a new replica that might be
/// empty.
/// </summary>
internal sealed class CopyDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "copy";

    /// <inheritdoc/>
    /// <remarks>A worker is rejected if a new replica on it might not receive the shard's data.</remarks>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersWithoutCopy.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request)
    {
        if (request.Kind is not { } kind)
        {
            // The request is for a new shard, so no replica is replaced.
            return Verdict.Yes;
        }

        var state = request.Context.State;
        var mayReplace = state.CopyRules.MayReplace(state, request.Shard!, kind, request.SourceId, request.Worker);
        return mayReplace && !MayEraseNeededCopy(request) && !WouldSpoilRepair(request) ? Verdict.Yes : Verdict.No;
    }

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request)
    {
        var (state, shard) = (request.Context.State, request.Shard!);
        if (Evaluate(request) == Verdict.Yes)
        {
            // The placement is allowed, because it puts no complete copy at risk.
            return MessageCode.DeciderCopy.With(request.Worker.Id, shard.Id);
        }

        if (WouldSpoilRepair(request))
        {
            return MessageCode.CopyUnproven.With(shard.Id);
        }

        return MayEraseNeededCopy(request)
            ? MessageCode.ReturnNeedsProof.With(request.Worker.Id, shard.Id)
            : state.CopyRules.ExplainWhyKept(state, shard, request.SourceId);
    }

    // A repair must not end with an empty copy, whatever trust_replicas says.
    private static bool WouldSpoilRepair(in PlacementRequest request) =>
        !request.Worker.HasFullSnapshots
        && (request.Kind == MoveKind.CopyRepair || RemovalFirst.AwaitsFillUp(request.Context.State, request.Shard!));

    private static bool MayEraseNeededCopy(in PlacementRequest request) =>
        request.Worker.SupportsRejoin
        && ReturnRule.MayEraseNeededCopy(request.Context.State, request.Shard!, request.Worker.Id);
}
