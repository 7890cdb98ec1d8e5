using Spectre.Console;

namespace Vectron.PlacementDriver.Benchmarks.Results;

/// <summary>Prints results on the console.</summary>
internal static class ConsoleTable
{
    /// <summary>Prints the figures and the notes.</summary>
    public static void Print(IAnsiConsole console, IReadOnlyList<ScenarioResult> results)
    {
        var table = new Table().AddColumns([.. Figure.Headings]);
        foreach (var figure in results.SelectMany(result => result.Figures))
        {
            table.AddRow([.. figure.ToCells().Select(Markup.Escape)]);
        }

        console.Write(table);
        foreach (var note in results.SelectMany(result => result.Notes.Select(note => $"{result.Scenario}: {note}")))
        {
            console.WriteLine(note);
        }
    }
}
