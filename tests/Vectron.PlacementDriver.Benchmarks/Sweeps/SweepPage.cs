using System.Globalization;
using Vectron.PlacementDriver.Benchmarks.Sweeps.Rows;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Benchmarks.Sweeps;

/// <summary>Formats the results of the sweep as Markdown.</summary>
internal static class SweepPage
{
    /// <summary>Returns the lines of the page.</summary>
    /// <param name="worst">The rows that grow most.</param>
    /// <param name="notes">Sentences about the run.</param>
    public static IReadOnlyList<string> Format(IEnumerable<RowGrowth> worst, IEnumerable<string> notes) =>
    [
        "# The five worst rows of the sweep",
        "",
        "`scenario sweep` writes this page. The times are processor time. Linear growth has a factor of 10.",
        $"Rows that cost less than {RowGrowth.NoiseFloorMs} ms at the larger size are not ranked, "
            + $"and a time below {RowGrowth.ResolutionMs} ms counts as that.",
        "",
        "| row | shape | program | usual size | ten times that | factor |",
        "|---|---|---|--:|--:|--:|",
        .. worst.Select(row => string.Create(
            CultureInfo.InvariantCulture,
            $"| `{row.Row}` | {row.Shape} | {row.Program} "
                + $"| {row.UsualMs:N1} ms | {row.TenfoldMs:N1} ms | {row.Factor:N1} |")),
        "",
        .. notes.Concat(SweepCoverage.ExemptServices.Select(DescribeExemption)).Select(note => $"- {note}."),
    ];

    private static string DescribeExemption(KeyValuePair<string, string> exemption)
    {
        var count = SweepCoverage.Methods.Count(method => method.Service.FullName == exemption.Key);
        return $"Exempt are the {Plural.Of(count, "method")} of `{exemption.Key}`: {exemption.Value}";
    }
}
