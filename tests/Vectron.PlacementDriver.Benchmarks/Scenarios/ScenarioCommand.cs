using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.Json;
using System.Text.RegularExpressions;
using Spectre.Console;
using Vectron.PlacementDriver.Benchmarks.References;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Benchmarks.Sweeps;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary><c>scenario NAME...</c>: runs scenarios, and prints and saves their results.</summary>
internal static class ScenarioCommand
{
    private const double BusyLoadAverage = 1.0;

    private static readonly Argument<string[]> NamesArgument = new Argument<string[]>("name")
    {
        Arity = ArgumentArity.ZeroOrMore,
        Description = "The scenarios to run. 'table' selects the ones in the manual's table. Omit the name to list all scenarios.",
    }.AcceptOnlyFromAmong(["table", "all", .. ScenarioCatalog.All.Select(scenario => scenario.Name)]);

    private static readonly Option<int> RoundsOption = new("--rounds")
    {
        DefaultValueFactory = _ => 3,
        Description = "The number of rounds. Each round measures the driver and then its baseline.",
    };

    private static readonly Option<double> SecondsOption = new("--seconds")
    {
        DefaultValueFactory = _ => 3,
        Description = "The length of each measurement in a round, in seconds.",
    };

    private static readonly Option<double> WarmUpOption = new("--warm-up")
    {
        DefaultValueFactory = _ => Programs.AreNative ? 1 : 25,
        Description = "Seconds of load before a node counts as warm. The JIT compiler needs about 25.",
    };

    private static readonly Option<int> WorkersOption = new("--workers")
    {
        DefaultValueFactory = _ => 100_000,
        Description = "The number of workers in the largest cluster, at least 10. The cluster has ten shards per worker.",
    };

    private static readonly Option<int> NodesOption = new("--nodes")
    {
        DefaultValueFactory = _ => 3,
        Description = "The number of nodes in the scenario 'fleet'.",
        Validators = { RequirePositive },
    };

    private static readonly Option<int?> CollectionsOption = new("--collections")
    {
        Description =
            "The number of collections. If omitted, the scenario 'fleet' has two per worker, and 'aging' 100.",
        Validators = { RequirePositive },
    };

    private static readonly Option<int?> RateOption = new("--rate")
    {
        Description = "Calls a second in the scenario 'steady': half heartbeats, half lookups. "
            + "If omitted, the load is 70 % of the leader's capacity.",
        Validators = { RequirePositive },
    };

    private static readonly Option<string[]> ShapeOption = new Option<string[]>("--shape")
    {
        Description = "A shape of cluster for the scenario 'sweep'; may be repeated. If omitted, all shapes run.",
    }.AcceptOnlyFromAmong([.. SweepShape.All.Keys]);

    private static readonly Option<Regex?> RowsOption = new("--rows")
    {
        Description = "A regular expression for the names of the rows in the scenario 'sweep'. If omitted, all run.",
        CustomParser = ParseRegex,
    };

    private static readonly Option<int> PercentOption = new("--percent")
    {
        DefaultValueFactory = _ => 100,
        Description = "The smaller size in the scenario 'sweep', in percent of the usual one.",
        Validators = { RequirePositive },
    };

    private static readonly Option<string?> OutputOption = new("--output")
    {
        Description = "The folder for results.json and the charts. If omitted, nothing is saved.",
    };

    private static readonly Option<string?> PageOption = new("--page")
    {
        Description = "A page in docs/ whose table gets this run's results. results/goals.md is rewritten too.",
    };

    private static readonly Option<FileInfo> KeepOption = new Option<FileInfo>("--keep")
    {
        Description = "An earlier results.json. Its other scenarios stay in the saved results and in the page's table.",
    }.AcceptExistingOnly();

    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var command = new Command("scenario", "Runs end-to-end benchmarks against real processes.")
        {
            NamesArgument, RoundsOption, SecondsOption, WarmUpOption, WorkersOption, NodesOption, CollectionsOption,
            RateOption, ShapeOption, RowsOption, PercentOption, OutputOption, PageOption, KeepOption,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private static void RequirePositive(OptionResult result)
    {
        if (result.Tokens is [var token] && int.TryParse(token.Value, out var count) && count < 1)
        {
            result.AddError($"{result.Option.Name} must be at least 1, but is {count}.");
        }
    }

    private static Regex? ParseRegex(ArgumentResult result)
    {
        try
        {
            return new Regex(result.Tokens[0].Value, RegexOptions.IgnoreCase | RegexOptions.CultureInvariant);
        }
        catch (RegexParseException mistake)
        {
            result.AddError(mistake.Message);
            return null;
        }
    }

    private static async Task<int> RunAsync(ParseResult parseResult, CancellationToken cancellationToken)
    {
        var console = AnsiConsole.Console;
        var scenarios = ScenarioCatalog.Find(parseResult.GetValue(NamesArgument) ?? []);
        if (scenarios.Count == 0)
        {
            PrintScenarios(console);
            return 0;
        }

        var settings = new RunSettings(
            parseResult.GetValue(RoundsOption),
            TimeSpan.FromSeconds(parseResult.GetValue(SecondsOption)),
            TimeSpan.FromSeconds(parseResult.GetValue(WarmUpOption)),
            parseResult.GetValue(WorkersOption),
            parseResult.GetValue(NodesOption),
            parseResult.GetValue(CollectionsOption),
            parseResult.GetValue(RateOption),
            new SweepSettings(
                parseResult.GetValue(ShapeOption) ?? [],
                parseResult.GetValue(RowsOption),
                parseResult.GetValue(PercentOption)));
        var earlier = parseResult.GetValue(KeepOption) is { } file ? Load(file) : null;
        var results = new List<ScenarioResult>();
        var run = new RunResult(DateTime.UtcNow, Machine.Describe(), await Programs.DescribeAsync(), Machine.GetLoadAverage(), results);
        if (run.LoadBefore > BusyLoadAverage)
        {
            console.WriteLine(FormattableString.Invariant($"warning: the machine is busy (load {run.LoadBefore:F1}), so the figures are unreliable"));
        }

        foreach (var scenario in scenarios)
        {
            try
            {
                results.Add(await new ScenarioRun(scenario, settings, cancellationToken).RunAsync(console));

                // Save after each scenario, so that an interrupted run keeps its results.
                Save(run, earlier, parseResult.GetValue(OutputOption), parseResult.GetValue(PageOption));
            }
            catch (Exception exception) when (exception is not OperationCanceledException)
            {
                console.WriteLine($"{scenario.Name} failed: {exception.Message}");
            }
        }

        ConsoleTable.Print(console, results);
        return results.Count == scenarios.Count ? 0 : 1;
    }

    private static RunResult? Load(FileInfo file) =>
        JsonSerializer.Deserialize(File.ReadAllText(file.FullName), ResultsJson.Default.RunResult);

    // The merged result describes the earlier run, so each newer scenario gets a note about its own run.
    private static RunResult Merge(RunResult earlier, RunResult run)
    {
        var isSameSetup = (run.Machine, run.Programs) == (earlier.Machine, earlier.Programs);
        var note = isSameSetup ? ScenarioResult.LaterRunNote : $"measured on {run.Machine}, with {run.Programs}";
        var order = ScenarioCatalog.All.Select(scenario => scenario.Name).ToList();
        var results = run.Scenarios
            .Select(result => result with { Notes = [.. result.Notes, note] })
            .UnionBy(earlier.Scenarios, result => result.Scenario)
            .OrderBy(result => order.IndexOf(result.Scenario));
        return earlier with { Scenarios = [.. results] };
    }

    private static void Save(RunResult run, RunResult? earlier, string? outputDirectory, string? pagePath)
    {
        var saved = earlier is null ? run : Merge(earlier, run);
        if (outputDirectory is not null)
        {
            Directory.CreateDirectory(outputDirectory);
            var json = JsonSerializer.Serialize(saved, ResultsJson.Default.RunResult);
            File.WriteAllText(Path.Combine(outputDirectory, "results.json"), json + "\n");
            ChartFile.WriteAll(outputDirectory, run.Scenarios[^1].Curves);
        }

        if (pagePath is not null)
        {
            FigureTable.Write(pagePath, saved);
        }
    }

    private static void PrintScenarios(IAnsiConsole console)
    {
        var table = new Table().AddColumns("scenario", "in the table", "measures");
        foreach (var scenario in ScenarioCatalog.All)
        {
            table.AddRow(scenario.Name, ScenarioCatalog.Published.Contains(scenario) ? "yes" : "", scenario.Description);
        }

        console.Write(table);
    }
}
