using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>
/// Rejects a move if the target or another replica cannot report membership changes. New shards need no such reports.
/// </summary>
internal sealed class ProtocolDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "protocol";

    /// <inheritdoc/>
    public CodedMessage Short { get; } = MessageCode.WorkersBasic.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementQuestion question) => FindBasicWorker(question) == 0 ? Verdict.Yes : Verdict.No;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementQuestion question) => FindBasicWorker(question) is var id and not 0
        ? MessageCode.BasicWorkerInShard.With(id, question.Shard!.Id)
        : MessageCode.DeciderReportsMembers.With(question.Shard!.Id);

    private static ulong FindBasicWorker(in PlacementQuestion question) =>
        question.Kind is null ? 0
        : question.Worker.IsBasic ? question.Worker.Id
        : BasicWorkers.FindHost(question.Context.State, question.Shard!);
}
