using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Grpc.Core;
using Spectre.Console;
using Vectron.PlacementDriver.Shared;
using Vectron.PlacementDriver.Simulator.Contract;

namespace Vectron.PlacementDriver.Simulator.CommandLine;

/// <summary>Text and JSON output that the summaries of all commands share.</summary>
internal static class SummaryWriter
{
    private const int ShownPerCheck = 10;

    /// <summary>Prints a table of figures.</summary>
    /// <param name="figures">The figures by JSON name. A value is null if the event never happened.</param>
    /// <param name="format">The numeric format string.</param>
    /// <param name="others">Additional rows.</param>
    public static void PrintFigures(
        IEnumerable<(string Name, double? Value)> figures, string format, params IEnumerable<(string Name, string Value)> others)
    {
        var table = new Table().AddColumns("what", "value");
        table.Columns[1].RightAligned();
        foreach (var (name, value) in figures)
        {
            table.AddRow(
                Markup.Escape(name.Replace('_', ' ')), value?.ToString(format, CultureInfo.InvariantCulture) ?? "never");
        }

        foreach (var (name, value) in others)
        {
            table.AddRow(Markup.Escape(name), Markup.Escape(value));
        }

        Terminal.Results.Write(table);
    }

    /// <summary>Prints the first few breaches of each check.</summary>
    public static void PrintBreaches(ImmutableArray<ContractBreach> breaches)
    {
        foreach (var check in breaches.GroupBy(breach => (breach.Check, breach.Sentence)))
        {
            Terminal.Results.MarkupLineInterpolated($"[red]{check.Key.Check}[/]: {check.Key.Sentence}");
            foreach (var breach in check.Take(ShownPerCheck))
            {
                Terminal.Results.MarkupLineInterpolated($"  {breach.Where}: {breach.Detail}");
            }

            if (check.Count() > ShownPerCheck)
            {
                Terminal.Results.MarkupLineInterpolated($"  and {check.Count() - ShownPerCheck} more");
            }
        }
    }

    /// <summary>Prints the missed goals, or a success message if there are none.</summary>
    public static void PrintResult(ImmutableArray<string> missed, string passed)
    {
        foreach (var goal in missed)
        {
            Terminal.Results.MarkupLineInterpolated($"[red]missed:[/] {goal}");
        }

        if (missed.IsEmpty)
        {
            Terminal.Results.WriteLine($"passed: {passed}");
        }
    }

    /// <summary>Prints one indented JSON object.</summary>
    public static void PrintJson(Action<Utf8JsonWriter> writeProperties)
    {
        using var buffer = new MemoryStream();
        using (var json = new Utf8JsonWriter(buffer, new JsonWriterOptions { Indented = true }))
        {
            json.WriteStartObject();
            writeProperties(json);
            json.WriteEndObject();
        }

        Console.Out.WriteLine(Encoding.UTF8.GetString(buffer.ToArray()));
    }

    /// <summary>Writes figures as the object <c>figures</c>.</summary>
    public static void WriteFigures(Utf8JsonWriter json, IEnumerable<(string Name, double? Value)> figures)
    {
        json.WriteStartObject("figures");
        foreach (var (name, value) in figures)
        {
            if (value is { } known)
            {
                json.WriteNumber(name, Math.Round(known, 3));
            }
            else
            {
                json.WriteNull(name);
            }
        }

        json.WriteEndObject();
    }

    /// <summary>Writes sentences as an array.</summary>
    public static void WriteSentences(Utf8JsonWriter json, string name, ImmutableArray<string> sentences)
    {
        json.WriteStartArray(name);
        foreach (var sentence in sentences)
        {
            json.WriteStringValue(sentence);
        }

        json.WriteEndArray();
    }

    /// <summary>Writes the call counts, by method and status, as an array.</summary>
    public static void WriteCalls(Utf8JsonWriter json, string name, IEnumerable<(string Method, StatusCode Status, int Count)> calls)
    {
        json.WriteStartArray(name);
        foreach (var (method, status, count) in calls)
        {
            json.WriteStartObject();
            json.WriteString("method", method);
            json.WriteString("status", status.ToString());
            json.WriteNumber("count", count);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    /// <summary>Writes all breaches as the array <c>breaches</c>.</summary>
    public static void WriteBreaches(Utf8JsonWriter json, ImmutableArray<ContractBreach> breaches)
    {
        json.WriteStartArray("breaches");
        foreach (var breach in breaches)
        {
            json.WriteStartObject();
            json.WriteString("check", breach.Check);
            json.WriteString("sentence", breach.Sentence);
            json.WriteString("detail", breach.Detail);
            json.WriteString("where", breach.Where);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
