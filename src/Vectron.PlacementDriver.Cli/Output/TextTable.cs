using System.Text;
using Spectre.Console;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Output;

/// <summary>
/// A table of plain text that is written line by line. Spectre.Console's table lays out every word before it writes
/// anything, which is too slow for a long history or for thousands of workers.
/// </summary>
/// <param name="columns">The headings. One that ends in <c>#</c> marks a right-aligned column of numbers.</param>
internal sealed class TextTable(params string[] columns)
{
    private const string Margin = "  ";
    private const string ColumnGap = "   ";

    // Each line has one text per column. A row takes as many lines as its tallest cell.
    private readonly List<string[]> lines = [];

    /// <summary>Adds a row, and escapes its control characters. A cell may have several lines.</summary>
    public void AddTextRow(params string[] cells)
    {
        var linesByCell = Array.ConvertAll(cells, SplitIntoLines);
        var height = linesByCell.Max(cellLines => cellLines.Length);
        for (var index = 0; index < height; index++)
        {
            var line = Array.ConvertAll(linesByCell, cellLines => GetTextOrEmpty(cellLines, index));
            lines.Add(line);
        }
    }

    /// <summary>Writes the headings and the rows between two blank lines.</summary>
    public void WriteTo(TextWriter writer)
    {
        var headings = Array.ConvertAll(columns, column => column.TrimEnd('#'));
        var widths = MeasureColumns(headings);
        var blankLine = FormatLine(cells: [], widths);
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

    private static string GetTextOrEmpty(string[] texts, int index) => index < texts.Length ? texts[index] : "";

    private int[] MeasureColumns(string[] headings)
    {
        var widths = Array.ConvertAll(headings, GetWidth);
        foreach (var line in lines)
        {
            for (var column = 0; column < line.Length; column++)
            {
                widths[column] = Math.Max(widths[column], GetWidth(line[column]));
            }
        }

        return widths;
    }

    // Other characters than ASCII may take two columns of a terminal, or none.
    private static int GetWidth(string text) => Ascii.IsValid(text) ? text.Length : text.GetCellWidth();

    private string FormatLine(string[] cells, int[] widths)
    {
        var paddedCells = new string[widths.Length];
        for (var column = 0; column < widths.Length; column++)
        {
            var text = GetTextOrEmpty(cells, column);
            var padding = new string(' ', widths[column] - GetWidth(text));
            var isRightAligned = columns[column].EndsWith('#');
            paddedCells[column] = isRightAligned ? padding + text : text + padding;
        }

        return Margin + string.Join(ColumnGap, paddedCells) + Margin;
    }
}
