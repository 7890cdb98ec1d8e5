using System.Text;
using Spectre.Console;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Cli.Output;

/// <summary>
/// A table of plain text that is written line by line. Spectre.Console's table lays out every word before it writes
/// anything, which is too slow for a long history or for thousands of workers.
/// </summary>
/// <param name="columns">The headings. One that ends in <c>#</c> marks a right-aligned column of numbers.</param>
internal sealed class TextTable(string[] columns)
{
    private const string Margin = "  ";
    private const string ColumnGap = "   ";

    private readonly List<string[]> lines = [];

    /// <summary>Adds a row, and escapes its control characters. A cell may have several lines.</summary>
    public void AddTextRow(params string[] cells)
    {
        var cellLines = Array.ConvertAll(cells, SplitIntoLines);
        var height = cellLines.Max(cell => cell.Length);
        for (var index = 0; index < height; index++)
        {
            lines.Add(Array.ConvertAll(cellLines, cell => cell.ElementAtOrDefault(index) ?? ""));
        }
    }

    /// <summary>Writes the headings and the rows between two blank lines.</summary>
    public void WriteTo(TextWriter writer)
    {
        var headings = Array.ConvertAll(columns, column => column.TrimEnd('#'));
        var widths = Array.ConvertAll(headings, GetWidth);
        foreach (var (column, cell) in lines.SelectMany(line => line.Index()))
        {
            widths[column] = Math.Max(widths[column], GetWidth(cell));
        }

        var blankLine = FormatLine([], widths);
        writer.WriteLine(blankLine);
        writer.WriteLine(FormatLine(headings, widths));
        if (lines.Count > 0)
        {
            writer.WriteLine(new string('─', blankLine.Length));
        }

        lines.ForEach(line => writer.WriteLine(FormatLine(line, widths)));
        writer.WriteLine(blankLine);
    }

    private static string[] SplitIntoLines(string cell) =>
        VisibleText.EscapeMultiline(cell).ReplaceLineEndings("\n").Split('\n');

    // Other characters than ASCII may take two columns of a terminal, or none.
    private static int GetWidth(string text) => Ascii.IsValid(text) ? text.Length : text.GetCellWidth();

    private string FormatLine(string[] cells, int[] widths)
    {
        var paddedCells = widths.Select((width, column) =>
        {
            var text = cells.ElementAtOrDefault(column) ?? "";
            var padding = new string(' ', width - GetWidth(text));
            return columns[column].EndsWith('#') ? padding + text : text + padding;
        });
        return Margin + string.Join(ColumnGap, paddedCells) + Margin;
    }
}
