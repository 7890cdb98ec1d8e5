using System.Runtime.CompilerServices;
using Spectre.Console;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli;

/// <summary>
/// Console methods that escape text with <see cref="VisibleText"/> before writing it. Without escaping, a line
/// separator character in a name would make Spectre.Console start a new line. Within this namespace, these methods hide
/// the Spectre.Console methods of the same names.
/// </summary>
internal static class EscapingConsoleExtensions
{
    /// <summary>Writes plain text.</summary>
    public static void WriteLine(this IAnsiConsole console, string text) =>
        AnsiConsoleExtensions.WriteLine(console, VisibleText.EscapeMultiline(text));

    /// <summary>Writes markup.</summary>
    public static void MarkupLine(this IAnsiConsole console, string markup) =>
        AnsiConsoleExtensions.MarkupLine(console, VisibleText.EscapeMultiline(markup));

    /// <summary>Writes markup with plain-text values.</summary>
    public static void MarkupLineInterpolated(this IAnsiConsole console, FormattableString markup)
    {
        var escapedValues = markup.GetArguments().Select(EscapeIfText).ToArray();
        var escapedMarkup = FormattableStringFactory.Create(markup.Format, escapedValues);
        AnsiConsoleExtensions.MarkupLineInterpolated(console, escapedMarkup);
    }

    private static object? EscapeIfText(object? value) =>
        value is string text ? VisibleText.EscapeMultiline(text) : value;
}
