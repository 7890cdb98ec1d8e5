using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Rejects silent workers.</summary>
internal sealed class AliveDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "alive";

    /// <inheritdoc/>
    public CodedMessage Short { get; } = MessageCode.WorkersUnhealthy.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementQuestion question) =>
        question.Worker.Healthy ? Verdict.Yes : Verdict.No;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementQuestion question) =>
        question.Worker.Healthy
            ? MessageCode.DeciderAlive.With(question.Worker.Id)
            : MessageCode.DeciderSilent.With(question.Worker.Id, (question.Context.State.ClockUnixMs - question.Worker.LastHeartbeatUnixMs) / 1000);
}
