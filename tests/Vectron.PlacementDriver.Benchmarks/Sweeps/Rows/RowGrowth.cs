namespace Vectron.PlacementDriver.Benchmarks.Sweeps.Rows;

/// <summary>How one program's processor time for a row grows with a shape.</summary>
/// <param name="Row">The row's name.</param>
/// <param name="Shape">The shape's name.</param>
/// <param name="Program">"node" or "command".</param>
/// <param name="UsualMs">The time at the usual size.</param>
/// <param name="TenfoldMs">The time at ten times that size.</param>
internal sealed record RowGrowth(string Row, string Shape, string Program, double UsualMs, double TenfoldMs)
{
    /// <summary>A row that costs less at the larger size is not ranked: the node's timers could explain it.</summary>
    public const double NoiseFloorMs = 10;

    /// <summary>A smaller time at the usual size counts as this, so that chance cannot make a huge factor.</summary>
    public const double ResolutionMs = 1;

    /// <summary>How many times the time grows.</summary>
    public double Factor => TenfoldMs / Math.Max(ResolutionMs, UsualMs);

    /// <summary>Returns the five rows that grow most, each with its worst shape and program.</summary>
    public static IReadOnlyList<RowGrowth> FindWorst(IEnumerable<RowGrowth> all) =>
    [
        .. all.Where(growth => growth.TenfoldMs >= NoiseFloorMs)
            .OrderByDescending(growth => growth.Factor)
            .DistinctBy(growth => growth.Row)
            .Take(5),
    ];
}
