using System.CommandLine;
using System.Text.Json;
using Spectre.Console;
using Vectron.PlacementDriver.Benchmarks.References;
using Vectron.PlacementDriver.Benchmarks.Results;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary><c>scenario NAME...</c>: runs scenarios, and prints and saves their results.</summary>
internal static class ScenarioCommand
{
    private const double BusyLoad = 1.0;

    private static readonly Argument<string[]> Names = new Argument<string[]>("name")
    {
        Arity = ArgumentArity.ZeroOrMore,
        Description = "The scenarios to run; 'table' selects those of the manual's table. Without a name, lists them.",
    }.AcceptOnlyFromAmong(["table", "all", .. ScenarioCatalog.All.Select(scenario => scenario.Name)]);

    private static readonly Option<int> Rounds = new("--rounds")
    {
        DefaultValueFactory = _ => 3,
        Description = "The number of rounds. Each measures the driver and then its baseline.",
    };

    private static readonly Option<double> Seconds = new("--seconds")
    {
        DefaultValueFactory = _ => 3,
        Description = "The length of each measurement in a round.",
    };

    private static readonly Option<double> WarmUp = new("--warm-up")
    {
        DefaultValueFactory = _ => Programs.AreNative ? 1 : 25,
        Description = "Seconds of load before a node counts as warm. The JIT compiler needs about 25.",
    };

    private static readonly Option<int> Workers = new("--workers")
    {
        DefaultValueFactory = _ => 100_000,
        Description = "The number of workers in the largest cluster, at least 10. It has ten times as many shards.",
    };

    private static readonly Option<string?> Output = new("--output")
    {
        Description = "The folder for results.json and the charts. Without it, they are not saved.",
    };

    private static readonly Option<string?> Page = new("--page")
    {
        Description = "A page of the manual whose table is replaced with this run's results.",
    };

    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var command = new Command("scenario", "Measures real processes end to end.")
        {
            Names, Rounds, Seconds, WarmUp, Workers, Output, Page,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var console = AnsiConsole.Console;
        var scenarios = ScenarioCatalog.Find(parsed.GetValue(Names) ?? []);
        if (scenarios.Count == 0)
        {
            List(console);
            return 0;
        }

        var settings = new RunSettings(
            parsed.GetValue(Rounds),
            TimeSpan.FromSeconds(parsed.GetValue(Seconds)),
            TimeSpan.FromSeconds(parsed.GetValue(WarmUp)),
            parsed.GetValue(Workers));
        var results = new List<ScenarioResult>();
        var run = new RunResult(DateTime.UtcNow, Machine.Describe(), await Programs.DescribeAsync(), Machine.Load(), results);
        if (run.LoadBefore > BusyLoad)
        {
            console.WriteLine(FormattableString.Invariant($"warning: the machine is busy (load {run.LoadBefore:F1}), so the figures are unreliable"));
        }

        foreach (var scenario in scenarios)
        {
            try
            {
                results.Add(await new ScenarioRun(scenario, settings, cancellationToken).RunAsync(console));

                // Save after each scenario, so that an interrupted run keeps its results.
                Save(run, parsed.GetValue(Output), parsed.GetValue(Page));
            }
            catch (Exception failure) when (failure is not OperationCanceledException)
            {
                console.WriteLine($"{scenario.Name} failed: {failure.Message}");
            }
        }

        ConsoleTable.Print(console, results);
        return results.Count == scenarios.Count ? 0 : 1;
    }

    private static void Save(RunResult run, string? output, string? page)
    {
        if (output is not null)
        {
            Directory.CreateDirectory(output);
            File.WriteAllText(Path.Combine(output, "results.json"), JsonSerializer.Serialize(run, ResultsJson.Default.RunResult) + "\n");
            ChartFile.WriteAll(output, run.Scenarios[^1].Curves);
        }

        if (page is not null)
        {
            FigureTable.Write(page, run);
        }
    }

    private static void List(IAnsiConsole console)
    {
        var table = new Table().AddColumns("scenario", "in the table", "measures");
        foreach (var scenario in ScenarioCatalog.All)
        {
            table.AddRow(scenario.Name, ScenarioCatalog.Table.Contains(scenario) ? "yes" : "", scenario.Description);
        }

        console.Write(table);
    }
}
