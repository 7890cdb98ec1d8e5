using System.Collections.Immutable;
using System.CommandLine;
using Spectre.Console;
using Vectron.PlacementDriver.Shared;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Replay;

namespace Vectron.PlacementDriver.Simulator.CommandLine;

/// <summary><c>replay FILE</c>: replays recorded traffic and reports every response that breaks the contract.</summary>
internal sealed class ReplayCommand
{
    private readonly Argument<string> file = new("file")
    {
        Description = "File with recorded traffic in JSON Lines format, optionally gzipped (.gz)",
    };

    private readonly Option<string> address = SharedOptions.CreateAddressOption();
    private readonly Option<string> output = SharedOptions.CreateOutputOption();

    private readonly Option<double> speed = new("--speed")
    {
        Description = "Playback speed, as a multiple of the recorded speed",
        DefaultValueFactory = _ => 1,
    };

    private readonly Option<bool> fast = new("--fast") { Description = "Send calls without pauses" };

    private readonly Option<string> route = new("--route")
    {
        Description = "first: use one node until it fails, as workers and gateways do; round-robin: use the next node for each call; "
            + "each: like round-robin, but send each read to every node",
        DefaultValueFactory = _ => "first",
    };

    private readonly Option<string> allowUnimplemented = new("--allow-unimplemented")
    {
        Description = "RPCs that may return UNIMPLEMENTED, separated by commas",
    };

    private readonly Option<string> httpAddress = new("--http-address")
    {
        Description = "The nodes' HTTP addresses, separated by commas. If given, the nodes' states are compared at the end",
    };

    private readonly Option<int> lookups = new("--lookups")
    {
        Description = "Number of vectors to look up at the end, per collection and node",
        DefaultValueFactory = _ => 200,
    };

    /// <summary>Builds the command.</summary>
    public Command Build()
    {
        route.AcceptOnlyFromAmong("first", "round-robin", "each");
        speed.Validators.Add(result =>
        {
            var isInRange = result.GetValueOrDefault<double>() is > 0 and <= 1000;
            if (!isInRange)
            {
                result.AddError("--speed must be above 0 and at most 1000");
            }
        });
        lookups.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<int>() is < 1 or > 1_000_000)
            {
                result.AddError("--lookups must be 1 to 1,000,000");
            }
        });
        file.Validators.Add(PathArguments.RejectEmpty);
        file.Validators.Add(PathArguments.RejectMistakenInput);
        var command = new Command("replay", "Play recorded traffic against an empty driver and check every response")
        {
            file, address, speed, fast, route, allowUnimplemented, httpAddress, lookups, output,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parseResult, CancellationToken cancellationToken)
    {
        var options = ReadOptions(parseResult);
        if (FindProblem(options) is { } problem)
        {
            return SharedOptions.ReportUsageError(problem);
        }

        try
        {
            var calls = TraceFile.Read(parseResult.GetRequiredValue(file));
            var report = await PlayAsync(options, calls, cancellationToken);
            var httpAddresses = SharedOptions.SplitList(parseResult.GetValue(httpAddress));
            report = await CompareNodeStatesAsync(report, httpAddresses, cancellationToken);
            ReplaySummary.Print(report, asJson: parseResult.GetValue(output) == SharedOptions.JsonOutput);
            return report.Breaches.IsEmpty ? SimulatorExitCode.Passed : SimulatorExitCode.Failed;
        }
        catch (Exception failure) when (failure is TraceFormatException or DriverNotEmptyException)
        {
            return SharedOptions.ReportUsageError(failure.Message);
        }
    }

    private ReplayOptions ReadOptions(ParseResult parseResult)
    {
        // Without a speed, the calls are sent without pauses.
        double? playbackSpeed = parseResult.GetValue(fast) ? null : parseResult.GetValue(speed);
        return new ReplayOptions
        {
            Addresses = SharedOptions.SplitList(parseResult.GetValue(address)),
            Speed = playbackSpeed,
            Route = ParseRoute(parseResult.GetValue(route)),
            OptionalMethods = SharedOptions.SplitList(parseResult.GetValue(allowUnimplemented)),
            LookupsPerCollection = parseResult.GetValue(lookups),
        };
    }

    private static ReplayRoute ParseRoute(string? name) => name switch
    {
        "each" => ReplayRoute.Each,
        "round-robin" => ReplayRoute.RoundRobin,
        _ => ReplayRoute.First,
    };

    private static string? FindProblem(ReplayOptions options)
    {
        if (SharedOptions.ValidateAddresses(options.Addresses) is { } problem)
        {
            return problem;
        }

        var unknownMethod = options.OptionalMethods.FirstOrDefault(name => PlacementMethod.Find(name) is null);
        return unknownMethod is null ? null : $"--allow-unimplemented has '{unknownMethod}', which is not an RPC";
    }

    private static async Task<ReplayReport> PlayAsync(
        ReplayOptions options, ImmutableArray<TraceCall> calls, CancellationToken cancellationToken)
    {
        var run = new ReplayRun(options, TimeProvider.System);
        if (!Terminal.CanShowProgress)
        {
            return await run.RunAsync(calls, progress: null, cancellationToken);
        }

        return await Terminal.StandardError.Progress().StartAsync(context =>
        {
            var progressBar = context.AddTask("calls played", maxValue: calls.Length);
            var progress = new SynchronousProgress(played => progressBar.Value = played);
            return run.RunAsync(calls, progress, cancellationToken);
        });
    }

    private static async Task<ReplayReport> CompareNodeStatesAsync(
        ReplayReport report, ImmutableArray<string> httpAddresses, CancellationToken cancellationToken)
    {
        if (httpAddresses.IsEmpty)
        {
            return report;
        }

        var handler = new SocketsHttpHandler { ConnectCallback = Dialer.DialAsync, UseProxy = false };
        using var http = new HttpClient(handler);
        http.Timeout = TimeSpan.FromSeconds(5);
        var states = await new NodeStateReader(http, TimeProvider.System).ReadAsync(httpAddresses, cancellationToken);
        return report with
        {
            NodeStates = states,
            Breaches = report.Breaches.AddRange(NodeStateCheck.FindBreaches(states)),
        };
    }
}
