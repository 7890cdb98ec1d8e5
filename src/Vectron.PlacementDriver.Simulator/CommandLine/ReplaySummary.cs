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
    public static void Print(ReplayReport report, bool asJson)
    {
        if (asJson)
        {
            SummaryWriter.PrintJson(writer => WriteJson(writer, report));
            return;
        }

        PrintCalls(report);
        PrintStates(report);
        SummaryWriter.PrintBreaches(report.Breaches);
        var seconds = report.Duration.TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture);
        var result = report.Breaches.IsEmpty ? "no contract breaches" : $"contract breaches: {report.Breaches.Length}";
        Terminal.StandardOutput.MarkupLineInterpolated(
            $"replayed {Plural.Of(report.PlayedCalls, "call")} in {seconds} s, {report.Retries} retried: {result}");
    }

    private static void PrintCalls(ReplayReport report)
    {
        var table = new Table().AddColumns("method", "status", "calls");
        table.Columns[2].RightAligned();
        foreach (var (method, status, count) in report.Calls)
        {
            table.AddRow(method, status.ToString(), count.ToString(CultureInfo.InvariantCulture));
        }

        Terminal.StandardOutput.Write(table);
        foreach (var node in report.UnavailableNodes)
        {
            Terminal.StandardOutput.MarkupLineInterpolated($"[yellow]{node} was unavailable at the end[/]");
        }
    }

    private static void PrintStates(ReplayReport report)
    {
        if (report.NodeStates.IsEmpty)
        {
            return;
        }

        var table = new Table().AddColumns("node", "index", "state hash");
        foreach (var state in report.NodeStates)
        {
            var index = state.Index.ToString(CultureInfo.InvariantCulture);
            var hashOrProblem = state.Problem.Length > 0 ? state.Problem : state.StateHash;
            table.AddRow(Markup.Escape(state.HttpAddress), index, Markup.Escape(hashOrProblem));
        }

        Terminal.StandardOutput.Write(table);
    }

    private static void WriteJson(Utf8JsonWriter json, ReplayReport report)
    {
        json.WriteNumber("played", report.PlayedCalls);
        json.WriteNumber("repetitions", report.Retries);
        json.WriteNumber("seconds", Math.Round(report.Duration.TotalSeconds, 3));
        SummaryWriter.WriteCalls(json, "calls", report.Calls);
        json.WriteStartArray("states");
        foreach (var state in report.NodeStates)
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
