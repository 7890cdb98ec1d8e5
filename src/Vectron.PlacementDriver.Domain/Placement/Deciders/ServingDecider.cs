using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Rejects workers that send heartbeats but do not serve the replicas they have.</summary>
internal sealed class ServingDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "serving";

    /// <inheritdoc/>
    public CodedMessage Short { get; } = MessageCode.WorkersHanging.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementQuestion question) =>
        question.Worker.HungShards is null ? Verdict.Yes : Verdict.No;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementQuestion question) =>
        question.Worker.HungShards is { } hung
            ? MessageCode.DeciderHanging.With(question.Worker.Id, hung.Count, hung[0])
            : MessageCode.DeciderServing.With(question.Worker.Id);
}
