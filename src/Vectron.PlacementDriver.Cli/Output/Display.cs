using System.Globalization;
using Spectre.Console;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Output;

/// <summary>Writes tables, and formats the text in their cells.</summary>
internal static class Display
{
    /// <summary>Writes a table at its full width. On a narrower terminal, rows wrap instead of losing columns.</summary>
    public static void WriteTable(IAnsiConsole console, TextTable table) => table.WriteTo(console.Profile.Out.Writer);

    /// <summary>Formats an integer.</summary>
    public static string Format(long value) => value.ToString(CultureInfo.InvariantCulture);

    /// <summary>Formats an unsigned integer.</summary>
    public static string Format(ulong value) => value.ToString(CultureInfo.InvariantCulture);

    /// <summary>Formats numbers as a comma-separated list.</summary>
    public static string Format(IEnumerable<ulong> values) => string.Join(',', values.Select(Format));

    /// <summary>Formats a worker's id, or returns a dash for 0, which stands for no worker.</summary>
    public static string FormatWorkerOrDash(ulong workerId) => workerId == 0 ? "-" : Format(workerId);

    /// <summary>Formats a count, or returns a dash if it is unknown.</summary>
    public static string FormatCountOrDash(long? count) => count is { } known ? Format(known) : "-";

    /// <summary>Formats a number of bytes, or returns a dash if it is unknown.</summary>
    public static string FormatBytesOrDash(long? bytes) => bytes is { } known ? FormatBytes(known) : "-";

    /// <summary>Formats a number of vectors with their size, or returns null if they are unknown.</summary>
    public static string? FormatVectors(long? vectors, long? bytes) =>
        vectors is { } known ? $"{Format(known)} ({FormatBytesOrDash(bytes)})" : null;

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
