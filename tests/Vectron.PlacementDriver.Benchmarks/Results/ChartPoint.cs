namespace Vectron.PlacementDriver.Benchmarks.Results;

/// <summary>A point of a chart's line.</summary>
internal sealed record ChartPoint(double X, double Y);
