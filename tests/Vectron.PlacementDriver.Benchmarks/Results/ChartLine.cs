namespace Vectron.PlacementDriver.Benchmarks.Results;

/// <summary>One line of a chart.</summary>
/// <param name="Name">The line's name in the legend.</param>
/// <param name="Points">The line's points, from left to right.</param>
internal sealed record ChartLine(string Name, IReadOnlyList<ChartPoint> Points);
