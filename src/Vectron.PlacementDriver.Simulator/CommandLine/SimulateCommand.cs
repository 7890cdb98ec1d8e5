using System.CommandLine;
using Vectron.PlacementDriver.Shared;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Simulation;
using static Vectron.PlacementDriver.Simulator.CommandLine.SharedOptions;

namespace Vectron.PlacementDriver.Simulator.CommandLine;

/// <summary>
/// <c>simulate</c>: runs simulated workers and gateways against a running driver, through its public API.
/// </summary>
internal sealed class SimulateCommand
{
    private readonly Option<string> address = Address();
    private readonly Option<string> output = Output();
    private readonly Option<int> workers = Number("--workers", "Simulated workers", 3, 1, 30_000);
    private readonly Option<int> collections = Number("--collections", "Collections to create", 1, 0, 20_000);
    private readonly Option<int> shards = Number("--shards-expected", "Shards per collection", 16, 1, 4096);
    private readonly Option<int> dimension = Number("--dimension", "Vector dimension", 128, 1, 65_536);
    private readonly Option<int> seed = Number(
        "--seed",
        "Random seed for names, vectors and leaders; use a new one for each run against the same driver",
        1,
        0,
        int.MaxValue);

    private readonly Option<int> gateways = Number("--gateways", "Simulated gateways", 1, 1, 1000);

    private readonly Option<int> lookups =
        Number("--lookups-per-second", "Total lookup rate of all gateways", 50, 0, 100_000);

    private readonly Option<string> duration = Time("--duration", "How long to run", "60s");
    private readonly Option<string> heartbeatInterval = Time("--beat", "Time between a worker's heartbeats", "5s");
    private readonly Option<string?> kill = TimeOption("--kill-worker-at", "When to kill one worker permanently");
    private readonly Option<string?> restart = TimeOption("--restart-workers-at", "When to restart all workers");

    private readonly Option<string?> scenario = new("--scenario")
    {
        Description = "Play a scenario file in real time; options other than --address, --seed and --output are ignored",
    };

    /// <summary>Builds the command.</summary>
    public Command Build()
    {
        var command = new Command("simulate", "Run simulated workers and gateways against a driver and check every answer")
        {
            address, workers, collections, shards, dimension, duration, seed, heartbeatInterval, gateways, lookups, kill, restart,
            scenario, output,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private static Option<string?> TimeOption(string name, string description)
    {
        var option = new Option<string?>(name) { Description = description };
        option.Validators.Add(result => Durations.Check(name, result));
        return option;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        if (parsed.GetValue(scenario) is { } file)
        {
            return await PlayAsync(file, parsed, cancellationToken);
        }

        var options = new SimulationOptions
        {
            Addresses = Split(parsed.GetValue(address)),
            Workers = parsed.GetValue(workers),
            Collections = parsed.GetValue(collections),
            ShardsExpected = parsed.GetValue(shards),
            Dimension = parsed.GetValue(dimension),
            Seed = parsed.GetValue(seed),
            Gateways = parsed.GetValue(gateways),
            LookupsPerSecond = parsed.GetValue(lookups),
            Duration = Durations.Parse(parsed.GetValue(duration))!.Value,
            Beat = Durations.Parse(parsed.GetValue(heartbeatInterval))!.Value,
            KillWorkerAt = Durations.Parse(parsed.GetValue(kill)),
            RestartWorkersAt = Durations.Parse(parsed.GetValue(restart)),
        };
        if (ProblemOf(options.Addresses) is { } problem)
        {
            return Refuse(problem);
        }

        await using var run = new SimulationRun(options, TimeProvider.System);
        try
        {
            var report = await LiveDisplay.ShowAsync(run, options, cancellationToken);
            SimulationSummary.Print(report, parsed.GetValue(output) == JsonOutput);
            return report.Missed.IsEmpty ? SimulatorExitCode.Passed : SimulatorExitCode.Failed;
        }
        catch (UsedDriverException used)
        {
            return Refuse(used.Message);
        }
    }

    private async Task<int> PlayAsync(string file, ParseResult parsed, CancellationToken cancellationToken)
    {
        var addresses = Split(parsed.GetValue(address));
        if (ProblemOf(addresses) is { } problem)
        {
            return Refuse(problem);
        }

        try
        {
            var loaded = ScenarioFile.Read(file);
            if (parsed.GetResult(seed) is { Implicit: false })
            {
                loaded = loaded with { Seed = parsed.GetValue(seed) };
            }

            var report = await LiveScenario
                .PlayAsync(loaded, addresses, TimeProvider.System, Console.Error.WriteLine, cancellationToken);
            ScenarioSummary.Print(report, parsed.GetValue(output) == JsonOutput);
            return report.Missed.IsEmpty ? SimulatorExitCode.Passed : SimulatorExitCode.Failed;
        }
        catch (Exception failure) when (failure is ScenarioFormatException or UsedDriverException)
        {
            return Refuse(failure.Message);
        }
    }
}
