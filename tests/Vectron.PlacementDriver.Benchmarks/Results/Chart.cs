namespace Vectron.PlacementDriver.Benchmarks.Results;

/// <summary>A line chart.</summary>
/// <param name="Name">The file name without its extension.</param>
/// <param name="Title">The heading.</param>
/// <param name="XTitle">The label of the horizontal axis, with its unit.</param>
/// <param name="YTitle">The label of the vertical axis, with its unit.</param>
/// <param name="IsLogarithmic">Whether both axes are logarithmic.</param>
/// <param name="Lines">The lines.</param>
internal sealed record Chart(
    string Name, string Title, string XTitle, string YTitle, bool IsLogarithmic, IReadOnlyList<ChartLine> Lines);
