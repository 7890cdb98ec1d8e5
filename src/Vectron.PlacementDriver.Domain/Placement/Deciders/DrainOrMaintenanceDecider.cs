using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Rejects workers that are draining or in maintenance.</summary>
/// <remarks>
/// Operators see this decider as "staying", because it accepts only workers that stay in service.
/// </remarks>
internal sealed class DrainOrMaintenanceDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "staying";

    /// <summary>Describes the rejected workers as "draining or in maintenance".</summary>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersStaying.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request) =>
        request.Worker.IsDraining || request.Worker.IsInMaintenance ? Verdict.No : Verdict.Yes;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request) =>
        request.Worker.IsDraining ? MessageCode.DeciderDraining.With(request.Worker.Id)
        : request.Worker.IsInMaintenance ? MessageCode.DeciderInMaintenance.With(request.Worker.Id)
        : MessageCode.DeciderStays.With(request.Worker.Id);
}
