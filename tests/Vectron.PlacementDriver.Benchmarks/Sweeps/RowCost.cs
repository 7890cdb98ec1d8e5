namespace Vectron.PlacementDriver.Benchmarks.Sweeps;

/// <summary>The processor time of a row.</summary>
/// <param name="NodeMs">The time of the node.</param>
/// <param name="CommandMs">The time of <c>vectron-pd</c>; 0 for a call or a page.</param>
internal sealed record RowCost(double NodeMs, double CommandMs);
