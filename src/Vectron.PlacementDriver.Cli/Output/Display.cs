using System.Globalization;
using Spectre.Console;
using Spectre.Console.Rendering;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Cli.Output;

/// <summary>Creates tables in a uniform style, and formats the text in their cells.</summary>
internal static class Display
{
    /// <summary>Creates a table with these columns. A name that ends in <c>#</c> marks a right-aligned column of numbers.</summary>
    public static Table CreateTable(params string[] columns)
    {
        var table = new Table().Border(TableBorder.Simple);
        foreach (var column in columns)
        {
            var isNumeric = column.EndsWith('#');
            table.AddColumn(new TableColumn(Markup.Escape(isNumeric ? column[..^1] : column))
            {
                Alignment = isNumeric ? Justify.Right : Justify.Left,
                NoWrap = true,
            });
        }

        return table;
    }

    /// <summary>
    /// Adds a row of plain text. The text is escaped here, before the columns are measured, because escaping can make
    /// it longer.
    /// </summary>
    public static void AddTextRow(this Table table, params string[] cells) =>
        table.AddRow(cells.Select(cell => Markup.Escape(VisibleText.EscapeMultiline(cell))).ToArray());

    /// <summary>Writes a table at its full width. On a narrower terminal, rows wrap instead of losing columns.</summary>
    public static void WriteTable(IAnsiConsole console, Table table)
    {
        var width = console.Profile.Width;
        var fullWidth = ((IRenderable)table).Measure(RenderOptions.Create(console), 10_000).Max;
        try
        {
            console.Profile.Width = Math.Max(width, fullWidth);
            console.Write(table);
        }
        finally
        {
            console.Profile.Width = width;
        }
    }

    /// <summary>Formats an integer.</summary>
    public static string Format(long value) => value.ToString(CultureInfo.InvariantCulture);

    /// <summary>Formats an unsigned integer.</summary>
    public static string Format(ulong value) => value.ToString(CultureInfo.InvariantCulture);

    /// <summary>Formats numbers as a comma-separated list.</summary>
    public static string Format(IEnumerable<ulong> values) => string.Join(',', values.Select(Format));

    /// <summary>Formats a time in UTC, or returns a dash for 0.</summary>
    public static string FormatTime(long unixMs) => unixMs == 0
        ? "-"
        : DateTimeOffset.FromUnixTimeMilliseconds(unixMs).ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    /// <summary>Formats an age in the largest suitable unit.</summary>
    public static string FormatAge(TimeSpan age) => age switch
    {
        { TotalSeconds: < 1 } => "now",
        { TotalMinutes: < 2 } => FormatWithUnit(age.TotalSeconds, "s"),
        { TotalHours: < 2 } => FormatWithUnit(age.TotalMinutes, "m"),
        { TotalDays: < 2 } => FormatWithUnit(age.TotalHours, "h"),
        _ => FormatWithUnit(age.TotalDays, "d"),
    };

    /// <summary>Formats a number of bytes in the largest suitable unit.</summary>
    public static string FormatBytes(long bytes) => ByteSize.Format(bytes);

    private static string FormatWithUnit(double value, string unit) =>
        string.Create(CultureInfo.InvariantCulture, $"{Math.Floor(value):0} {unit}");
}
