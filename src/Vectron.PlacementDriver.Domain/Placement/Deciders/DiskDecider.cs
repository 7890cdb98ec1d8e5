using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Rejects workers whose disk is nearly full.</summary>
internal sealed class DiskDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "disk";

    /// <inheritdoc/>
    public CodedMessage Short { get; } = MessageCode.WorkersWithFullDisk.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementQuestion question) =>
        question.Worker.Load.DiskMilliPercent < question.Context.State.Settings.DiskHighWaterMilliPercent
            ? Verdict.Yes
            : Verdict.No;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementQuestion question) => MessageCode.DeciderDisk.With(
        question.Worker.Id,
        question.Worker.Load.DiskMilliPercent / 1000,
        question.Context.State.Settings.DiskHighWaterMilliPercent / 1000);
}
