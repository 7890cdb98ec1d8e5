namespace Vectron.PlacementDriver.Benchmarks.Results;

/// <summary>Writes the performance table of the manual: a marked block in <c>docs/performance.md</c>.</summary>
internal static class FigureTable
{
    private const string BeginMarker = "<!-- figures: written by `scenario`, not by hand -->";
    private const string EndMarker = "<!-- end of figures -->";

    /// <summary>Replaces the block with the results of one run.</summary>
    /// <exception cref="InvalidDataException">The file has no such block.</exception>
    public static void Write(string path, RunResult run)
    {
        var text = File.ReadAllText(path);
        var begin = text.IndexOf(BeginMarker, StringComparison.Ordinal);
        var end = text.IndexOf(EndMarker, StringComparison.Ordinal);
        if (begin < 0 || end < begin)
        {
            throw new InvalidDataException($"{path} has no block between '{BeginMarker}' and '{EndMarker}'");
        }

        string[] lines =
        [
            text[..(begin + BeginMarker.Length)],
            FormatRow([.. Figure.Headings, "scenario"]),
            "|---|--:|--:|---|---|---|---|",
            .. run.Scenarios.SelectMany(result => result.Figures.Select(figure => FormatRow([.. figure.ToCells(), $"`{result.Scenario}`"]))),
            "",
            $"Measured on {run.Machine}, with {run.Programs}.",
            .. run.Scenarios.SelectMany(result => result.Notes.Select(note => $"`{result.Scenario}`: {note}.")),
            text[end..],
        ];
        File.WriteAllText(path, string.Join('\n', lines));
    }

    private static string FormatRow(string[] cells) => $"| {string.Join(" | ", cells)} |";
}
