using System.Text.Json;
using Spectre.Console;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Cli.Output;

/// <summary>Writes reports to standard output, and messages to standard error.</summary>
internal static class CommandOutput
{
    private static readonly JsonSerializerOptions JsonOptions = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Converters = { new EnumNameConverter() },
        TypeInfoResolver = ReportJson.Default,
    };

    /// <summary>
    /// Discards all results if the caller closed standard output (<c>&gt;&amp;-</c>). The runtime then reuses file
    /// descriptor 1 for a read-only file, so every write would fail.
    /// </summary>
    public static void Prepare()
    {
        const string output = "/proc/self/fdinfo/1";
        const int accessMode = 3;
        if (OperatingSystem.IsLinux() && (!File.Exists(output) || File.ReadLines(output)
            .Any(line => line.StartsWith("flags:", StringComparison.Ordinal) && (Convert.ToInt32(line[6..].Trim(), 8) & accessMode) == 0)))
        {
            Console.SetOut(TextWriter.Null);
        }
    }

    /// <summary>Shows a report.</summary>
    public static void Show(Report report, bool json) => Show(report, json, Console.Out, Terminal.Results);

    /// <summary>Shows a report on standard error. Use this when standard output carries other data.</summary>
    public static void ShowOnStandardError(Report report, bool json) => Show(report, json, Console.Error, Terminal.Errors);

    /// <summary>
    /// Writes an error message. Control characters are escaped, because a terminal would interpret them and could hide
    /// part of the message.
    /// </summary>
    public static void WriteError(string message) => Note($"vectron-pd: {message}");

    /// <summary>Writes additional information to standard error.</summary>
    public static void Note(string message) => Console.Error.WriteLine(VisibleText.OfLines(message));

    private static void Show(Report report, bool json, TextWriter writer, IAnsiConsole console)
    {
        if (json)
        {
            writer.WriteLine(VisibleText.OfLines(JsonSerializer.Serialize(report, JsonOptions.GetTypeInfo(report.GetType()))));
        }
        else
        {
            report.Render(console);
        }
    }
}
