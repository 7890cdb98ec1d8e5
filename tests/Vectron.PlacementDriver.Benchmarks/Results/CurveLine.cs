namespace Vectron.PlacementDriver.Benchmarks.Results;

/// <summary>One line of a chart.</summary>
/// <param name="Name">Its name in the legend.</param>
/// <param name="Points">Its points, from left to right.</param>
internal sealed record CurveLine(string Name, IReadOnlyList<CurvePoint> Points);
