using System.Text.RegularExpressions;

namespace Vectron.PlacementDriver.Benchmarks.Sweeps;

/// <summary>The part of the sweep that runs.</summary>
/// <param name="Shapes">The names of the shapes; empty for all.</param>
/// <param name="Rows">Matches the names of the rows; null for all.</param>
/// <param name="Percent">The smaller size, in percent of the usual one.</param>
internal sealed record SweepSettings(IReadOnlyList<string> Shapes, Regex? Rows, int Percent)
{
    /// <summary>Whether nothing is left out or made smaller.</summary>
    public bool IsWhole => Shapes.Count == 0 && Rows is null && Percent == 100;
}
