using System.Globalization;
using System.Text.Json;
using Spectre.Console;
using Vectron.PlacementDriver.Shared;
using Vectron.PlacementDriver.Simulator.Replay;

namespace Vectron.PlacementDriver.Simulator.CommandLine;

/// <summary>Prints the results of a replay.</summary>
internal static class ReplaySummary
{
    /// <summary>Prints a report on standard output.</summary>
    public static void Print(ReplayReport report, bool json)
    {
        if (json)
        {
            SummaryWriter.PrintJson(writer => Write(writer, report));
            return;
        }

        PrintCalls(report);
        PrintStates(report);
        SummaryWriter.PrintBreaches(report.Breaches);
        var seconds = report.Duration.TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture);
        var result = report.Breaches.IsEmpty ? "no broken contract" : $"{report.Breaches.Length} broken contract(s)";
        Terminal.Results.MarkupLineInterpolated(
            $"{report.Played} recorded calls in {seconds} s, {report.Repetitions} retried: {result}");
    }

    private static void PrintCalls(ReplayReport report)
    {
        var table = new Table().AddColumns("method", "status", "calls");
        table.Columns[2].RightAligned();
        foreach (var (method, status, count) in report.Calls)
        {
            table.AddRow(method, status.ToString(), count.ToString(CultureInfo.InvariantCulture));
        }

        Terminal.Results.Write(table);
        foreach (var node in report.UnavailableNodes)
        {
            Terminal.Results.MarkupLineInterpolated($"[yellow]{node} was unavailable at the end[/]");
        }
    }

    private static void PrintStates(ReplayReport report)
    {
        if (report.States.IsEmpty)
        {
            return;
        }

        var table = new Table().AddColumns("node", "index", "state hash");
        foreach (var state in report.States)
        {
            table.AddRow(
                Markup.Escape(state.HttpAddress),
                state.Index.ToString(CultureInfo.InvariantCulture),
                Markup.Escape(state.Problem.Length > 0 ? state.Problem : state.StateHash));
        }

        Terminal.Results.Write(table);
    }

    private static void Write(Utf8JsonWriter json, ReplayReport report)
    {
        json.WriteNumber("played", report.Played);
        json.WriteNumber("repetitions", report.Repetitions);
        json.WriteNumber("seconds", Math.Round(report.Duration.TotalSeconds, 3));
        SummaryWriter.WriteCalls(json, "calls", report.Calls);
        json.WriteStartArray("states");
        foreach (var state in report.States)
        {
            json.WriteStartObject();
            json.WriteString("node", state.HttpAddress);
            json.WriteNumber("index", state.Index);
            json.WriteString("hash", state.StateHash);
            json.WriteString("problem", state.Problem);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        SummaryWriter.WriteBreaches(json, report.Breaches);
    }
}
