using System.CommandLine;
using Vectron.PlacementDriver.CommandLine;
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
    private readonly Option<string> address = CreateAddressOption();
    private readonly Option<string> output = CreateOutputOption();
    private readonly Option<int> workers = CreateIntegerOption(
        "--workers", "Simulated workers", defaultValue: 3, min: 1, max: 30_000);
    private readonly Option<int> collections = CreateIntegerOption(
        "--collections", "Collections to create", defaultValue: 1, min: 0, max: 20_000);
    private readonly Option<int> shards = CreateIntegerOption(
        "--shards-expected", "Shards that each collection must have; 0 for as many as the first one",
        defaultValue: 0, min: 0, max: 4096);
    private readonly Option<int> requestedShards = CreateIntegerOption(
        "--shards", "Shards to ask for in each collection, as an operator can; 0 for the cluster's setting",
        defaultValue: 0, min: 0, max: 4096);
    private readonly Option<int> dimension = CreateIntegerOption(
        "--dimension", "Vector dimension", defaultValue: 128, min: 1, max: 65_536);
    private readonly Option<int> seed = CreateIntegerOption(
        "--seed",
        "Random seed for names, vectors and leaders; use a new one for each run against the same driver",
        defaultValue: 1, min: 0, max: int.MaxValue);

    private readonly Option<int> gateways = CreateIntegerOption(
        "--gateways", "Simulated gateways", defaultValue: 1, min: 1, max: 1000);

    private readonly Option<int> lookups = CreateIntegerOption(
        "--lookups-per-second", "Total lookup rate of all gateways", defaultValue: 50, min: 0, max: 100_000);

    private readonly Option<string> duration = CreateDurationOption("--duration", "How long to run", "60s");
    private readonly Option<string> heartbeatInterval = CreateDurationOption("--beat", "Time between a worker's heartbeats", "5s");
    private readonly Option<string?> killWorkerAt = CreateOptionalDurationOption("--kill-worker-at", "When to kill one worker permanently");
    private readonly Option<string?> restartWorkersAt = CreateOptionalDurationOption("--restart-workers-at", "When to restart all workers");

    private readonly Option<bool> probe = new("--probe")
    {
        Description = "Choose a node as Vectron's workers and gateways do: one connection each, and probes from the first address without a deadline",
    };

    private readonly Option<string?> scenario = new("--scenario")
    {
        Description = "Play a scenario file in real time; options other than --address, --seed and --output are ignored",
    };

    /// <summary>Builds the command.</summary>
    public Command Build()
    {
        scenario.Validators.Add(PathArguments.RejectEmpty);
        scenario.Validators.Add(PathArguments.RejectMistakenInput);
        var command = new Command("simulate", "Run simulated workers and gateways against a driver and check every response")
        {
            address, workers, collections, shards, dimension, duration, seed, heartbeatInterval, gateways, lookups, killWorkerAt, restartWorkersAt,
            requestedShards, probe, scenario, output,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private static Option<string?> CreateOptionalDurationOption(string name, string description)
    {
        var option = new Option<string?>(name) { Description = description };
        option.Validators.Add(result => Durations.Validate(name, result));
        return option;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        if (parsed.GetValue(scenario) is { } file)
        {
            return await PlayScenarioAsync(file, parsed, cancellationToken);
        }

        var options = ReadOptions(parsed);
        if (ValidateAddresses(options.Addresses) is { } problem)
        {
            return ReportUsageError(problem);
        }

        await using var run = new SimulationRun(options, TimeProvider.System);
        try
        {
            var report = await LiveDisplay.ShowAsync(run, options, cancellationToken);
            SimulationSummary.Print(report, asJson: parsed.GetValue(output) == JsonOutput);
            return report.MissedGoals.IsEmpty ? SimulatorExitCode.Passed : SimulatorExitCode.Failed;
        }
        catch (DriverNotEmptyException failure)
        {
            return ReportUsageError(failure.Message);
        }
    }

    private SimulationOptions ReadOptions(ParseResult parsed) => new()
    {
        Addresses = SplitList(parsed.GetValue(address)),
        Workers = parsed.GetValue(workers),
        Collections = parsed.GetValue(collections),
        RequestedShardsPerCollection = parsed.GetValue(requestedShards),
        ExpectedShardsPerCollection = parsed.GetValue(shards),
        Dimension = parsed.GetValue(dimension),
        Seed = parsed.GetValue(seed),
        Gateways = parsed.GetValue(gateways),
        LookupsPerSecond = parsed.GetValue(lookups),
        Duration = GetDuration(parsed, duration),
        HeartbeatInterval = GetDuration(parsed, heartbeatInterval),
        Probes = parsed.GetValue(probe),
        KillWorkerAt = Durations.Parse(parsed.GetValue(killWorkerAt)),
        RestartWorkersAt = Durations.Parse(parsed.GetValue(restartWorkersAt)),
    };

    private async Task<int> PlayScenarioAsync(string file, ParseResult parsed, CancellationToken cancellationToken)
    {
        var addresses = SplitList(parsed.GetValue(address));
        if (ValidateAddresses(addresses) is { } problem)
        {
            return ReportUsageError(problem);
        }

        try
        {
            var loadedScenario = ScenarioFile.Read(file);
            var hasUserTypedSeed = parsed.GetResult(seed) is { Implicit: false };
            if (hasUserTypedSeed)
            {
                loadedScenario = loadedScenario with { Seed = parsed.GetValue(seed) };
            }

            var report = await LiveScenario
                .PlayAsync(loadedScenario, addresses, TimeProvider.System, Console.Error.WriteLine, cancellationToken);
            ScenarioSummary.Print(report, asJson: parsed.GetValue(output) == JsonOutput);
            return report.MissedGoals.IsEmpty ? SimulatorExitCode.Passed : SimulatorExitCode.Failed;
        }
        catch (Exception failure) when (failure is ScenarioFormatException or DriverNotEmptyException)
        {
            return ReportUsageError(failure.Message);
        }
    }
}
