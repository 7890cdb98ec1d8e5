using Vectron.PlacementDriver.Domain.Messages;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Rejects workers that are draining or in maintenance.</summary>
internal sealed class DrainOrMaintenanceDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "staying";

    /// <inheritdoc/>
    public CodedMessage Short { get; } = MessageCode.WorkersStaying.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementQuestion question) =>
        question.Worker.IsDraining || question.Worker.IsInMaintenance ? Verdict.No : Verdict.Yes;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementQuestion question) =>
        question.Worker.IsDraining ? MessageCode.DeciderDraining.With(question.Worker.Id)
        : question.Worker.IsInMaintenance ? MessageCode.DeciderInMaintenance.With(question.Worker.Id)
        : MessageCode.DeciderStays.With(question.Worker.Id);
}
