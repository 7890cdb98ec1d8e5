using System.Runtime.CompilerServices;
using Spectre.Console;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Cli;

/// <summary>
/// Writes to a console with escaping by <see cref="VisibleText"/>, because the console library would otherwise start a
/// new line at a line separator in a name. Within this namespace, these methods hide the library's methods of the same
/// names.
/// </summary>
internal static class VisibleConsole
{
    /// <summary>Writes plain text.</summary>
    public static void WriteLine(this IAnsiConsole console, string text) =>
        AnsiConsoleExtensions.WriteLine(console, VisibleText.OfLines(text));

    /// <summary>Writes markup.</summary>
    public static void MarkupLine(this IAnsiConsole console, string markup) =>
        AnsiConsoleExtensions.MarkupLine(console, VisibleText.OfLines(markup));

    /// <summary>Writes markup with plain-text values.</summary>
    public static void MarkupLineInterpolated(this IAnsiConsole console, FormattableString markup) =>
        AnsiConsoleExtensions.MarkupLineInterpolated(console, FormattableStringFactory.Create(
            markup.Format, [.. markup.GetArguments().Select(value => value is string text ? VisibleText.OfLines(text) : value)]));
}
