using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>
/// Rejects a move if its target or one of the shard's hosts is a basic worker. A basic worker reports only shard
/// leaders, so it cannot report membership changes. The first replicas of a new shard may be placed on basic
/// workers, because no membership change is involved.
/// </summary>
internal sealed class ProtocolDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "protocol";

    /// <inheritdoc/>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersBasic.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request) => FindBasicWorkerId(request) == 0 ? Verdict.Yes : Verdict.No;

    /// <inheritdoc/>
    /// <remarks>Names the basic worker, or else says that the workers can report membership changes.</remarks>
    public CodedMessage Explain(in PlacementRequest request) => FindBasicWorkerId(request) is var id and not 0
        ? MessageCode.BasicWorkerInShard.With(id, request.Shard!.Id)
        : MessageCode.DeciderReportsMembers.With(request.Shard!.Id);

    // Returns the basic worker that prevents the move; 0 for none. A request without a Kind is for a new shard.
    private static ulong FindBasicWorkerId(in PlacementRequest request) => request switch
    {
        { Kind: null } => 0,
        { Worker.IsBasic: true } => request.Worker.Id,
        _ => BasicWorkers.FindBasicHost(request.Context.State, request.Shard!),
    };
}
