using System.Text.Json;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.CommandLine;
using Vectron.PlacementDriver.Platform.Files;
using Vectron.PlacementDriver.Platform.Processes;
using Vectron.PlacementDriver.TextFormats;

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

    private static readonly JsonSerializerOptions JsonLineOptions = new(JsonOptions) { WriteIndented = false };

    /// <summary>
    /// Receives progress and hints. They are for a person at a terminal: a job's standard error must stay empty unless
    /// there is trouble, because cron mails it.
    /// </summary>
    public static TextWriter Hints { get; set; } = Console.IsErrorRedirected ? TextWriter.Null : Console.Error;

    /// <summary>
    /// Discards all output if the program was started with standard output closed (<c>&gt;&amp;-</c>). In that case the
    /// runtime reuses file descriptor 1 for a read-only file, so every write would fail.
    /// </summary>
    public static void DiscardOutputIfClosed()
    {
        if (OperatingSystem.IsLinux() && IsStandardOutputClosed())
        {
            Console.SetOut(TextWriter.Null);
        }
    }

    /// <summary>Shows a report.</summary>
    public static void Show(Report report, bool asJson) => Show(report, asJson, Console.Out, Terminal.StandardOutput);

    /// <summary>Returns what <see cref="Show(Report, bool)"/> would write to a pipe.</summary>
    public static string Format(Report report, bool asJson)
    {
        using var writer = new StringWriter();
        Show(report, asJson, writer, Terminal.Create(writer, isRedirected: true));
        return writer.ToString();
    }

    /// <summary>Shows one of a stream of reports, as a line of JSON.</summary>
    public static void ShowAsJsonLine(Report report) => WriteJson(report, JsonLineOptions, Console.Out);

    /// <summary>Shows a failure as a line of JSON, which also fits the end of a stream of reports.</summary>
    public static void ShowFailure(MessageReport failure, TextWriter writer) =>
        WriteJson(failure with { Message = SecretText.HidePasswords(failure.Message) }, JsonLineOptions, writer);

    /// <summary>Shows a report on standard error, because standard output carries other data.</summary>
    /// <param name="report">The report.</param>
    /// <param name="asJson">Whether a script has asked for the report as JSON.</param>
    /// <param name="hasTrouble">Whether the text must be shown even without a terminal.</param>
    public static void ShowOnStandardError(Report report, bool asJson, bool hasTrouble)
    {
        if (asJson || hasTrouble || !Console.IsErrorRedirected)
        {
            Show(report, asJson, Console.Error, Terminal.StandardError);
        }
    }

    /// <summary>
    /// Writes an error message. Control characters are escaped, because a terminal would interpret them and could hide
    /// part of the message.
    /// </summary>
    public static void WriteError(string message)
    {
        var isWarning = message.StartsWith("warning:", StringComparison.Ordinal);
        var priority = isWarning ? SystemdJournal.Priority.Warning : SystemdJournal.Priority.Error;
        WriteToStandardError($"vectron-pd: {message}", priority);
    }

    /// <summary>Writes a warning, or more about an error, to standard error.</summary>
    public static void WriteNote(string message) => WriteToStandardError(message, SystemdJournal.Priority.Warning);

    /// <summary>Writes progress or a hint to <see cref="Hints"/>.</summary>
    public static void WriteHint(string message) => Hints.WriteLine(MakeSafe(message));

    private static void WriteToStandardError(string message, SystemdJournal.Priority priority)
    {
        var text = MakeSafe(message);
        Console.Error.WriteLine(SystemdJournal.HasStandardError ? SystemdJournal.Mark(text, priority) : text);
    }

    private static string MakeSafe(string message) => VisibleText.EscapeMultiline(SecretText.HidePasswords(message));

    private static bool IsStandardOutputClosed()
    {
        const string infoPath = "/proc/self/fdinfo/1";
        const string flagsPrefix = "flags:";
        const int accessModeMask = 3;
        const int readOnlyMode = 0;
        if (!File.Exists(infoPath))
        {
            return true;
        }

        var flagsLine = FileSizeLimit.SystemTable.ReadLines(infoPath)
            .FirstOrDefault(line => line.StartsWith(flagsPrefix, StringComparison.Ordinal));
        if (flagsLine is null)
        {
            return false;
        }

        var flags = Convert.ToInt32(flagsLine[flagsPrefix.Length..].Trim(), fromBase: 8);
        return (flags & accessModeMask) == readOnlyMode;
    }

    private static void Show(Report report, bool asJson, TextWriter writer, IAnsiConsole console)
    {
        if (asJson)
        {
            WriteJson(report, JsonOptions, writer);
        }
        else
        {
            report.Render(console);
        }
    }

    private static void WriteJson(Report report, JsonSerializerOptions options, TextWriter writer)
    {
        var json = JsonSerializer.Serialize(report, options.GetTypeInfo(report.GetType()));
        writer.WriteLine(VisibleText.EscapeMultiline(json));
    }
}
