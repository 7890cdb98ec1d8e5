using System.Collections.Immutable;
using System.CommandLine;
using Vectron.PlacementDriver.Client;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Simulator.Serving;
using Vectron.PlacementDriver.Simulator.Workers;
using Vectron.PlacementDriver.TextFormats;
using static Vectron.PlacementDriver.Simulator.CommandLine.SharedOptions;

namespace Vectron.PlacementDriver.Simulator.CommandLine;

/// <summary>
/// <c>serve</c>: runs simulated workers that hold vectors and answer calls. Use it to try out <c>vectron-pd scrub</c>
/// and <c>vectron-pd repair</c>.
/// </summary>
internal sealed class ServeCommand
{
    // --damage loses one write for this many vectors. A scrub's default sample is then almost sure to show it.
    private const int VectorsPerLostWrite = 10;

    // "today" is the current Vectron worker. "specification" is a basic worker, as in the original specification.
    private static readonly Dictionary<string, WorkerKind> WorkerKindsByName = new(StringComparer.Ordinal)
    {
        ["today"] = WorkerKind.Today,
        ["full_snapshots"] = WorkerKind.FullSnapshots,
        ["specification"] = WorkerKind.Specification,
        ["forgets_index"] = WorkerKind.ForgetsIndex,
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

    private readonly Option<string> collection = new("--collection")
    {
        Description = "The collection to create",
        DefaultValueFactory = _ => "docs",
    };

    private readonly Option<string> kind = new("--kind")
    {
        Description = "The kind of worker to simulate",
        DefaultValueFactory = _ => "today",
    };

    private readonly Option<bool> rejoin = new("--rejoin")
    {
        Description = "Let the workers return to shards that they have left; needs a kind with full snapshots",
    };

    private readonly Option<bool> split = new("--split")
    {
        Description = "Let the workers report their vectors, and split shards; splits need a kind with full snapshots",
    };

    private readonly Option<bool> outage = new("--outage")
    {
        Description = "Stop the last worker while the second half of the vectors is written",
    };

    private readonly Option<string> damage = new("--damage")
    {
        Description = "Make further writes of this kind, one for every ten vectors, which a worker silently loses",
    };

    private readonly Option<int> damagedWorkers = CreateIntegerOption(
        "--damaged-workers", "Number of workers that lose the writes of --damage; two can outvote the right copy",
        defaultValue: 1, min: 1, max: 100);

    /// <summary>Builds the command.</summary>
    public Command Build()
    {
        kind.AcceptOnlyFromAmong([.. WorkerKindsByName.Keys]);
        damage.AcceptOnlyFromAmong(SilentDamage.Kinds);
        var command = new Command("serve", "Run simulated workers that hold vectors and answer Search and GetVector on loopback")
        {
            address, workers, searchOnly, kind, rejoin, split, collection, vectors, dimension, outage, damage,
            damagedWorkers, duration,
        };
        command.SetAction(RunAsync);
        return command;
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

        var kindName = parsed.GetValue(kind)!;
        if (parsed.GetValue(rejoin) && WorkerKindsByName[kindName] is WorkerKind.Today or WorkerKind.Specification)
        {
            return ReportUsageError($"--kind is {kindName}, must be full_snapshots or forgets_index with --rejoin");
        }

        if (ValidateDamage(parsed) is { } damageProblem)
        {
            return ReportUsageError(damageProblem);
        }

        try
        {
            // Require an empty driver. Otherwise the collection could be placed on workers that this run does not
            // simulate.
            var workerCount = await CountWorkersAsync(addresses, cancellationToken);
            if (workerCount > 0)
            {
                var existingWorkers = Plural.Of(workerCount, "worker");
                return ReportUsageError($"the driver already has {existingWorkers}; serve needs an empty driver");
            }

            await using var liveWorkers = new LiveWorkers(addresses) { HeartbeatInterval = TimeSpan.FromSeconds(1) };
            var liveCollection = await PopulateClusterAsync(liveWorkers, parsed, cancellationToken);
            await PrintClusterAsync(liveWorkers, liveCollection, parsed);
            await Task.Delay(GetDuration(parsed, duration), cancellationToken);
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

    private string? ValidateDamage(ParseResult parsed)
    {
        if (parsed.GetValue(damage) is null)
        {
            return parsed.GetResult(damagedWorkers) is { Implicit: false } ? "--damaged-workers needs --damage" : null;
        }

        if (parsed.GetValue(vectors) < VectorsPerLostWrite)
        {
            return $"--vectors is {parsed.GetValue(vectors)}, must be at least {VectorsPerLostWrite} with --damage";
        }

        return parsed.GetValue(damagedWorkers) > parsed.GetValue(workers)
            ? $"--damaged-workers is {parsed.GetValue(damagedWorkers)}, must be at most {parsed.GetValue(workers)}"
            : null;
    }

    private static async Task<int> CountWorkersAsync(
        ImmutableArray<string> addresses, CancellationToken cancellationToken)
    {
        await using var client = new PlacementDriverClient(new PlacementDriverClientOptions { Addresses = addresses });
        var response = await client.ListWorkersAsync(new ListWorkersRequest(), cancellationToken: cancellationToken);
        return response.Value.Workers.Count;
    }

    private async Task<LiveCollection> PopulateClusterAsync(
        LiveWorkers liveWorkers, ParseResult parsed, CancellationToken cancellationToken)
    {
        var workerKind = WorkerKindsByName[parsed.GetValue(kind)!];
        liveWorkers.SupportRejoin = parsed.GetValue(rejoin);
        liveWorkers.SupportSplits = parsed.GetValue(split);
        var addedWorkers = await liveWorkers.AddAsync(parsed.GetValue(workers), workerKind, cancellationToken);
        var lastWorker = addedWorkers[^1];

        var liveCollection = await liveWorkers.CreateCollectionAsync(
            parsed.GetValue(collection)!, parsed.GetValue(dimension), cancellationToken: cancellationToken);
        await WriteVectorsAsync(liveWorkers, liveCollection, lastWorker, parsed, cancellationToken);
        if (parsed.GetValue(damage) is { } lostKind)
        {
            var count = parsed.GetValue(vectors) / VectorsPerLostWrite;
            var damaged = SilentDamage.Inflict(
                addedWorkers, liveCollection, lostKind, count, parsed.GetValue(damagedWorkers));
            await liveWorkers.SendHeartbeatsAsync(cancellationToken);
            foreach (var worker in damaged)
            {
                await parsed.InvocationConfiguration.Output.WriteLineAsync(
                    $"worker {worker.Id} has silently lost the last {lostKind}");
            }
        }

        for (var i = 0; i < parsed.GetValue(searchOnly); i++)
        {
            await liveWorkers.AddSearchOnlyAsync(cancellationToken);
        }

        return liveCollection;
    }

    private async Task WriteVectorsAsync(
        LiveWorkers liveWorkers,
        LiveCollection liveCollection,
        LiveWorker lastWorker,
        ParseResult parsed,
        CancellationToken cancellationToken)
    {
        var vectorCount = parsed.GetValue(vectors);
        var firstHalf = vectorCount / 2;
        var secondHalf = vectorCount - firstHalf;

        liveCollection.Write(firstHalf);
        await liveWorkers.SendHeartbeatsAsync(cancellationToken);
        if (parsed.GetValue(outage))
        {
            await lastWorker.StopAsync(cancellationToken);
        }

        liveCollection.Write(secondHalf);
        await liveWorkers.SendHeartbeatsAsync(cancellationToken);
        if (!lastWorker.IsRunning)
        {
            await lastWorker.StartAsync(cancellationToken);
        }
    }

    private async Task PrintClusterAsync(LiveWorkers liveWorkers, LiveCollection liveCollection, ParseResult parsed)
    {
        var collectionName = liveCollection.Name;
        var output = parsed.InvocationConfiguration.Output;
        foreach (var worker in liveWorkers.All)
        {
            var heldCount = worker.GetVectorIds(collectionName).Length;
            await output.WriteLineAsync($"worker {worker.Id} at {worker.Address} holds {heldCount} vectors");
        }

        await output.WriteLineAsync(
            $"'{collectionName}' has {liveCollection.VectorIds.Length} vectors. "
            + $"Serving for {parsed.GetValue(duration)}, or until Ctrl+C. "
            + $"Try {ShellCommand.Of("scrub", collectionName)}.");
    }
}
