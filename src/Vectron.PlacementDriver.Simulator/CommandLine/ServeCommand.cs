using System.Collections.Immutable;
using System.CommandLine;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Shared;
using Vectron.PlacementDriver.Simulator.Serving;
using Vectron.PlacementDriver.Simulator.Workers;
using static Vectron.PlacementDriver.Simulator.CommandLine.SharedOptions;

namespace Vectron.PlacementDriver.Simulator.CommandLine;

/// <summary>
/// <c>serve</c>: runs simulated workers that hold vectors and answer calls. Use it to try out <c>vectron-pd scrub</c>.
/// </summary>
internal sealed class ServeCommand
{
    private static readonly Dictionary<string, WorkerKind> Kinds = new(StringComparer.Ordinal)
    {
        ["today"] = WorkerKind.Today,
        ["full_snapshots"] = WorkerKind.FullSnapshots,
        ["specification"] = WorkerKind.Specification,
    };

    private readonly Option<string> address = Address();
    private readonly Option<int> workers = Number("--workers", "Simulated workers", 3, 1, 100);
    private readonly Option<int> searchOnly = Number("--search-only", "Search-only workers, which join after the writes", 0, 0, 100);
    private readonly Option<int> vectors = Number("--vectors", "Vectors to write", 8000, 0, 1_000_000);
    private readonly Option<int> dimension = Number("--dimension", "Vector dimension", 16, 1, 4096);
    private readonly Option<string> duration = Time("--duration", "How long to serve", "10m");
    private readonly Option<string> collection = new("--collection") { Description = "The collection to create", DefaultValueFactory = _ => "docs" };
    private readonly Option<string> kind = new("--kind") { Description = "The kind of worker to simulate", DefaultValueFactory = _ => "today" };
    private readonly Option<bool> outage = new("--outage") { Description = "Stop the last worker while the second half of the vectors is written" };

    /// <summary>Builds the command.</summary>
    public Command Build()
    {
        kind.AcceptOnlyFromAmong([.. Kinds.Keys]);
        var command = new Command("serve", "Run simulated workers that hold vectors and answer Search and GetVector on loopback")
        {
            address, workers, searchOnly, kind, collection, vectors, dimension, outage, duration,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> CountWorkersAsync(ImmutableArray<string> addresses, CancellationToken cancellationToken)
    {
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = addresses });
        return (await client.ListWorkersAsync(new ListWorkersRequest(), cancellationToken: cancellationToken)).Value.Workers.Count;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var addresses = Split(parsed.GetValue(address));
        if (ProblemOf(addresses) is { } problem)
        {
            return Refuse(problem);
        }

        if (parsed.GetValue(outage) && parsed.GetValue(workers) < 3)
        {
            return Refuse($"--workers is {parsed.GetValue(workers)}, must be at least 3 with --outage");
        }

        try
        {
            // Require an empty driver. Otherwise the collection could be placed on workers that this run does not
            // simulate.
            if (await CountWorkersAsync(addresses, cancellationToken) is > 0 and var workerCount)
            {
                return Refuse($"the driver already has {workerCount} worker(s); serve needs an empty driver");
            }

            await using var liveWorkers = new LiveWorkers(addresses) { Beat = TimeSpan.FromSeconds(1) };
            await FillAsync(liveWorkers, parsed, cancellationToken);
            await Task.Delay(Durations.Parse(parsed.GetValue(duration))!.Value, cancellationToken);
        }
        catch (Exception failure) when (failure is PlacementDriverException or InvalidOperationException)
        {
            await Console.Error.WriteLineAsync($"vectron-simulator: {failure.Message}");
            return SimulatorExitCode.Failed;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The user pressed Ctrl+C, which is a normal way to stop.
        }

        return SimulatorExitCode.Passed;
    }

    private async Task FillAsync(LiveWorkers liveWorkers, ParseResult parsed, CancellationToken cancellationToken)
    {
        var count = parsed.GetValue(vectors);
        var last = (await liveWorkers.AddAsync(parsed.GetValue(workers), Kinds[parsed.GetValue(kind)!], cancellationToken))[^1];
        var data = await liveWorkers.CreateCollectionAsync(parsed.GetValue(collection)!, parsed.GetValue(dimension), cancellationToken: cancellationToken);
        data.Write(count / 2);
        await liveWorkers.BeatAsync(cancellationToken);
        if (parsed.GetValue(outage))
        {
            await last.StopAsync();
        }

        data.Write(count - (count / 2));
        await liveWorkers.BeatAsync(cancellationToken);
        if (!last.IsRunning)
        {
            await last.StartAsync(cancellationToken);
        }

        for (var i = 0; i < parsed.GetValue(searchOnly); i++)
        {
            await liveWorkers.AddSearchOnlyAsync(cancellationToken);
        }

        var output = parsed.InvocationConfiguration.Output;
        foreach (var worker in liveWorkers.All)
        {
            await output.WriteLineAsync($"worker {worker.Id} at {worker.Address} holds {worker.IdsOf(data.Name).Length} vectors");
        }

        await output.WriteLineAsync($"'{data.Name}' has {count} vectors. Serving for {parsed.GetValue(duration)}, or until Ctrl+C. Try: vectron-pd scrub {data.Name}");
    }
}
