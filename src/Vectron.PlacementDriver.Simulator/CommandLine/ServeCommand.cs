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
    // "today" is the current Vectron worker. "specification" is a basic worker, as in the original specification.
    private static readonly Dictionary<string, WorkerKind> WorkerKindsByName = new(StringComparer.Ordinal)
    {
        ["today"] = WorkerKind.Today,
        ["full_snapshots"] = WorkerKind.FullSnapshots,
        ["specification"] = WorkerKind.Specification,
    };

    private readonly Option<string> address = CreateAddressOption();
    private readonly Option<int> workers = CreateIntegerOption(
        "--workers", "Number of simulated workers", defaultValue: 3, min: 1, max: 100);
    private readonly Option<int> searchOnly = CreateIntegerOption(
        "--search-only", "Number of search-only workers to add after the vectors are written",
        defaultValue: 0, min: 0, max: 100);
    private readonly Option<int> vectors = CreateIntegerOption(
        "--vectors", "Number of vectors to write", defaultValue: 8000, min: 0, max: 1_000_000);
    private readonly Option<int> dimension = CreateIntegerOption(
        "--dimension", "Vector dimension", defaultValue: 16, min: 1, max: 4096);
    private readonly Option<string> duration = CreateDurationOption("--duration", "How long to serve", "10m");
    private readonly Option<string> collection = new("--collection") { Description = "The collection to create", DefaultValueFactory = _ => "docs" };
    private readonly Option<string> kind = new("--kind") { Description = "The kind of worker to simulate", DefaultValueFactory = _ => "today" };
    private readonly Option<bool> outage = new("--outage") { Description = "Stop the last worker while the second half of the vectors is written" };

    /// <summary>Builds the command.</summary>
    public Command Build()
    {
        kind.AcceptOnlyFromAmong([.. WorkerKindsByName.Keys]);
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
        var addresses = SplitList(parsed.GetValue(address));
        if (ValidateAddresses(addresses) is { } problem)
        {
            return ReportUsageError(problem);
        }

        if (parsed.GetValue(outage) && parsed.GetValue(workers) < 3)
        {
            return ReportUsageError($"--workers is {parsed.GetValue(workers)}, must be at least 3 with --outage");
        }

        try
        {
            // Require an empty driver. Otherwise the collection could be placed on workers that this run does not
            // simulate.
            var workerCount = await CountWorkersAsync(addresses, cancellationToken);
            if (workerCount > 0)
            {
                return ReportUsageError($"the driver already has {Plural.Of(workerCount, "worker")}; serve needs an empty driver");
            }

            await using var liveWorkers = new LiveWorkers(addresses) { HeartbeatInterval = TimeSpan.FromSeconds(1) };
            await PopulateClusterAsync(liveWorkers, parsed, cancellationToken);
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

    private async Task PopulateClusterAsync(LiveWorkers liveWorkers, ParseResult parsed, CancellationToken cancellationToken)
    {
        var vectorCount = parsed.GetValue(vectors);
        var lastWorker = (await liveWorkers.AddAsync(parsed.GetValue(workers), WorkerKindsByName[parsed.GetValue(kind)!], cancellationToken))[^1];
        var liveCollection = await liveWorkers.CreateCollectionAsync(parsed.GetValue(collection)!, parsed.GetValue(dimension), cancellationToken: cancellationToken);
        liveCollection.Write(vectorCount / 2);
        await liveWorkers.SendHeartbeatsAsync(cancellationToken);
        if (parsed.GetValue(outage))
        {
            await lastWorker.StopAsync(cancellationToken);
        }

        liveCollection.Write(vectorCount - (vectorCount / 2));
        await liveWorkers.SendHeartbeatsAsync(cancellationToken);
        if (!lastWorker.IsRunning)
        {
            await lastWorker.StartAsync(cancellationToken);
        }

        for (var i = 0; i < parsed.GetValue(searchOnly); i++)
        {
            await liveWorkers.AddSearchOnlyAsync(cancellationToken);
        }

        var output = parsed.InvocationConfiguration.Output;
        foreach (var worker in liveWorkers.All)
        {
            await output.WriteLineAsync($"worker {worker.Id} at {worker.Address} holds {worker.GetVectorIds(liveCollection.Name).Length} vectors");
        }

        await output.WriteLineAsync($"'{liveCollection.Name}' has {vectorCount} vectors. Serving for {parsed.GetValue(duration)}, or until Ctrl+C. Try 'vectron-pd scrub {liveCollection.Name}'.");
    }
}
