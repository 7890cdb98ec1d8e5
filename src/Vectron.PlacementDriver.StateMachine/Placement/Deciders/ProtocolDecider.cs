using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Placement.Deciders;

/// <summary>
/// Rejects a move if its target or one of the shard's hosts is a basic worker. A basic worker reports only shard
/// leaders, so it cannot report membership changes. The first replicas of a new shard may be placed on basic
/// workers, because no membership change is involved.
/// </summary>
internal sealed class ProtocolDecider : IDecider
{
    private const ulong NoWorker = 0;

    /// <inheritdoc/>
    public string Name => "protocol";

    /// <inheritdoc/>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersBasic.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request) =>
        FindBlockingWorkerId(request) == NoWorker ? Verdict.Yes : Verdict.No;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request)
    {
        var blockingWorkerId = FindBlockingWorkerId(request);
        return blockingWorkerId == NoWorker
            ? MessageCode.DeciderReportsMembers.With(request.Shard!.Id)
            : MessageCode.BasicWorkerInShard.With(blockingWorkerId, request.Shard!.Id);
    }

    private static ulong FindBlockingWorkerId(in PlacementRequest request)
    {
        var isForNewShard = request.Kind is null;
        if (isForNewShard)
        {
            return NoWorker;
        }

        return request.Worker.IsBasic
            ? request.Worker.Id
            : BasicWorkers.FindBasicHost(request.Context.State, request.Shard!);
    }
}
