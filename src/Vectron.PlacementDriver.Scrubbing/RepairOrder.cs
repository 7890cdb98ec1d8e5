namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>What the operator allows <c>repair</c> to give up.</summary>
/// <param name="WorkerId">The only worker whose copies may be given up; null to go by the findings.</param>
/// <param name="AcceptsLoss">Whether that includes copies which may hold writes that the others have lost.</param>
public readonly record struct RepairOrder(ulong? WorkerId, bool AcceptsLoss);
