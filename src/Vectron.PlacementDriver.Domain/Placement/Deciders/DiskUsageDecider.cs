using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Rejects workers whose disk is nearly full.</summary>
internal sealed class DiskUsageDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "disk";

    /// <inheritdoc/>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersWithFullDisk.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request) =>
        request.Worker.Load.DiskMilliPercent < request.Context.State.Settings.DiskHighWaterMilliPercent
            ? Verdict.Yes
            : Verdict.No;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request) => MessageCode.DeciderDisk.With(
        request.Worker.Id,
        request.Worker.Load.DiskMilliPercent / 1000,
        request.Context.State.Settings.DiskHighWaterMilliPercent / 1000);
}
