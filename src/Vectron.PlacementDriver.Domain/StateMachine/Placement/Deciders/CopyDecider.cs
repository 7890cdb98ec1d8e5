using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Prevents a move from replacing an existing replica with a new replica that might be empty.</summary>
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
        return mayReplace ? Verdict.Yes : Verdict.No;
    }

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request) =>
        Evaluate(request) == Verdict.Yes
            // The placement is allowed, because it puts no complete copy at risk.
            ? MessageCode.DeciderCopy.With(request.Worker.Id, request.Shard!.Id)
            : request.Context.State.CopyRules.ExplainWhyKept(request.Context.State, request.Shard!, request.SourceId);
}
