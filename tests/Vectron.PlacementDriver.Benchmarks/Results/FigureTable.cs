namespace Vectron.PlacementDriver.Benchmarks.Results;

/// <summary>Writes the driver's own figures into the manual, and the full table into the page of goals.</summary>
internal static class FigureTable
{
    private const string BeginMarker = "<!-- figures: written by `scenario`, not by hand -->";
    private const string EndMarker = "<!-- end of figures -->";
    private const string GoalsFromManual = "../../tests/Vectron.PlacementDriver.Benchmarks/results/goals.md";

    /// <summary>Replaces the marked block of a page in <c>docs/</c>, and that of the goals in its checkout.</summary>
    /// <exception cref="InvalidDataException">One of the files has no such block.</exception>
    public static void Write(string pagePath, RunResult run)
    {
        var manualFolder = Path.GetDirectoryName(Path.GetFullPath(pagePath))!;
        var goalsPath = Path.GetFullPath(GoalsFromManual, manualFolder);

        // The manual needs a note about another machine or a distorted figure, but not about the order of the runs.
        ReplaceBlock(pagePath, FormatTable(run, ["what", "driver"], note => note != ScenarioResult.LaterRunNote));
        ReplaceBlock(goalsPath, FormatTable(run, [.. Figure.Headings], _ => true));
    }

    private static IEnumerable<string> FormatTable(RunResult run, string[] headings, Func<string, bool> isNoteShown)
    {
        var alignments = headings.Select(heading => heading is "driver" or "etcd" ? "--:" : "---");
        yield return FormatRow([.. headings, "scenario"]);
        yield return $"|{string.Join('|', alignments)}|---|";

        foreach (var result in run.Scenarios)
        {
            foreach (var figure in result.Figures)
            {
                var cells = Figure.Headings.Zip(figure.ToCells()).ToDictionary();
                yield return FormatRow([.. headings.Select(heading => cells[heading]), $"`{result.Scenario}`"]);
            }
        }

        yield return "";
        yield return $"Measured on {run.Machine}, with {run.Programs}.";
        foreach (var result in run.Scenarios)
        {
            foreach (var note in result.Notes.Where(isNoteShown))
            {
                yield return $"`{result.Scenario}`: {note}.";
            }
        }
    }

    private static void ReplaceBlock(string path, IEnumerable<string> block)
    {
        var text = File.ReadAllText(path);
        var begin = text.IndexOf(BeginMarker, StringComparison.Ordinal);
        var end = text.IndexOf(EndMarker, StringComparison.Ordinal);
        if (begin < 0 || end < begin)
        {
            throw new InvalidDataException($"{path} has no block between '{BeginMarker}' and '{EndMarker}'");
        }

        string[] lines = [text[..(begin + BeginMarker.Length)], .. block, text[end..]];
        File.WriteAllText(path, string.Join('\n', lines));
    }

    private static string FormatRow(string[] cells) => $"| {string.Join(" | ", cells)} |";
}
