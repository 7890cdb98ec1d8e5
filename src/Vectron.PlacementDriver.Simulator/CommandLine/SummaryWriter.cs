using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Grpc.Core;
using Spectre.Console;
using Vectron.PlacementDriver.CommandLine;
using Vectron.PlacementDriver.Simulator.Contract;

namespace Vectron.PlacementDriver.Simulator.CommandLine;

/// <summary>Text and JSON output that the summaries of all commands share.</summary>
internal static class SummaryWriter
{
    private const int MaxBreachesShownPerCheck = 10;

    /// <summary>Prints a table of figures.</summary>
    /// <param name="figures">
    /// The figures, each with its name in the JSON output. Null stands for the time of an event that never happened,
    /// and is printed as "never".
    /// </param>
    /// <param name="format">The numeric format string.</param>
    /// <param name="extraRows">Additional rows.</param>
    public static void PrintFigures(
        IEnumerable<(string Name, double? Value)> figures, string format, params IEnumerable<(string Name, string Value)> extraRows)
    {
        var table = new Table().AddColumns("what", "value");
        table.Columns[1].RightAligned();
        foreach (var (name, value) in figures)
        {
            var label = name.Replace('_', ' ');
            var text = value?.ToString(format, CultureInfo.InvariantCulture) ?? "never";
            table.AddRow(Markup.Escape(label), text);
        }

        foreach (var (name, value) in extraRows)
        {
            table.AddRow(Markup.Escape(name), Markup.Escape(value));
        }

        Terminal.StandardOutput.Write(table);
    }

    /// <summary>Prints the first few breaches of each check.</summary>
    public static void PrintBreaches(ImmutableArray<ContractBreach> breaches)
    {
        foreach (var checkBreaches in breaches.GroupBy(breach => (breach.CheckName, breach.Rule)))
        {
            var (checkName, rule) = checkBreaches.Key;
            Terminal.StandardOutput.MarkupLineInterpolated($"[red]{checkName}[/]: {rule}");
            foreach (var breach in checkBreaches.Take(MaxBreachesShownPerCheck))
            {
                Terminal.StandardOutput.MarkupLineInterpolated($"  {breach.Location}: {breach.Detail}");
            }

            var omittedCount = checkBreaches.Count() - MaxBreachesShownPerCheck;
            if (omittedCount > 0)
            {
                Terminal.StandardOutput.MarkupLineInterpolated($"  and {omittedCount} more");
            }
        }
    }

    /// <summary>Prints the missed goals, or a success message if there are none.</summary>
    public static void PrintResult(ImmutableArray<string> missedGoals, string successMessage)
    {
        foreach (var goal in missedGoals)
        {
            Terminal.StandardOutput.MarkupLineInterpolated($"[red]missed:[/] {goal}");
        }

        if (missedGoals.IsEmpty)
        {
            Terminal.StandardOutput.WriteLine($"passed: {successMessage}");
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
            if (value is { } number)
            {
                json.WriteNumber(name, Math.Round(number, 3));
            }
            else
            {
                json.WriteNull(name);
            }
        }

        json.WriteEndObject();
    }

    /// <summary>Writes strings as a JSON array.</summary>
    public static void WriteStringArray(Utf8JsonWriter json, string name, ImmutableArray<string> values)
    {
        json.WriteStartArray(name);
        foreach (var value in values)
        {
            json.WriteStringValue(value);
        }

        json.WriteEndArray();
    }

    /// <summary>Writes the call counts, by method and status, as an array.</summary>
    public static void WriteCalls(
        Utf8JsonWriter json, string name, IEnumerable<(string Method, StatusCode Status, int Count)> calls)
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
            json.WriteString("check", breach.CheckName);
            json.WriteString("sentence", breach.Rule);
            json.WriteString("detail", breach.Detail);
            json.WriteString("where", breach.Location);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
