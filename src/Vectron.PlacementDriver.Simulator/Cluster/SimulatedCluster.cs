using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Simulator.Contract;
using Vectron.PlacementDriver.Simulator.Groups;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Cluster;

/// <summary>A scenario's workers, shard groups and gateway, which all run on one timeline.</summary>
internal sealed class SimulatedCluster
{
    private readonly List<string> collections = [];
    private readonly List<string> problems = [];
    private readonly List<string> eventLog = [];

    /// <summary>Creates a cluster without starting anything.</summary>
    public SimulatedCluster(Scenario scenario, Timeline timeline, IDriver driver, NetworkQuality quality)
    {
        Scenario = scenario;
        Timeline = timeline;
        var random = new Random(scenario.Seed);
        var timings = GroupTimings.Realistic with
        {
            CatchUpTime = scenario.CopyTime,
            InstallTime = scenario.InstallTime,
            LogLength = scenario.LogLength,
        };
        Groups = new ShardGroups((ulong)scenario.Seed, timeline, timings);
        Network = new Network(driver, timeline, Inspector, random, quality);
        var workerCount = scenario.Workers + scenario.Spare + scenario.SearchOnly;
        Processes = [.. Enumerable.Range(1, workerCount).Select(CreateProcess)];
        var routes = new CachedRoutes(timeline, Network, scenario.RouteCache, scenario.ResolveCache);
        Gateway = new SimulatedGateway(timeline, routes, collections, FindListeningWorker, random)
        {
            DeletesOnly = scenario.DeletesOnly,
            ExcusesWrongRead = (shardId, _, _) => Groups.WasDamaged(shardId),
        };
    }

    /// <summary>The scenario that is being run.</summary>
    public Scenario Scenario { get; }

    /// <summary>The clock and the scheduled events.</summary>
    public Timeline Timeline { get; }

    /// <summary>The network to the driver.</summary>
    public Network Network { get; }

    /// <summary>All shard groups.</summary>
    public ShardGroups Groups { get; }

    /// <summary>All workers, ordered by number. Includes the extra workers that a step can start later.</summary>
    public ImmutableArray<WorkerProcess> Processes { get; }

    /// <summary>Writes, reads and searches vectors.</summary>
    public SimulatedGateway Gateway { get; }

    /// <summary>Counts the workers' actions.</summary>
    public WorkerTally Tally { get; } = new();

    /// <summary>Runs the contract checks on every response.</summary>
    public ContractInspector Inspector { get; } = new(ContractChecks.ForConcurrentCalls());

    /// <summary>The full names of the existing collections.</summary>
    public IReadOnlyList<string> Collections => collections;

    /// <summary>The number of operator requests that the driver refused as impossible.</summary>
    public int RefusalCount { get; set; }

    /// <summary>Invalid instructions from the driver, with timestamps.</summary>
    public IReadOnlyList<string> Problems => problems;

    /// <summary>The event log, with timestamps.</summary>
    public IReadOnlyList<string> EventLog => eventLog;

    /// <summary>Returns the worker with the given 1-based number.</summary>
    public WorkerProcess GetProcess(int number) => Processes[number - 1];

    /// <summary>The full name of one of the scenario's collections.</summary>
    public string GetFullName(string collection) => $"{Scenario.NamePrefix}-{collection}";

    /// <summary>Records that a collection exists.</summary>
    public void RecordCreated(string name) => collections.Add(name);

    /// <summary>Records that a collection is about to be deleted.</summary>
    public void RecordDeleting(string name)
    {
        collections.Remove(name);
        Gateway.Forget(name);
    }

    /// <summary>What a scrub reads from a replica or a search-only copy; null if its worker does not answer.</summary>
    public Dictionary<string, int>? ReadForScrub(ulong shardId, ulong workerId) =>
        Processes.FirstOrDefault(process => process.Worker.Id == workerId)?.Worker.ReadAll(shardId)?.ToDictionary(
            vector => vector.Key.ToString(CultureInfo.InvariantCulture),
            vector => vector.Value,
            StringComparer.Ordinal);

    /// <summary>Adds an event to the event log.</summary>
    public void Log(string message) => eventLog.Add(WithTimestamp(message));

    private WorkerProcess CreateProcess(int number)
    {
        var worker = new SimulatedWorker(Scenario.GetWorkerProfile(number), new WorkerDisk(), Groups, Tally);
        return new WorkerProcess(number, worker, Timeline, Network, CollectProblems);
    }

    private SimulatedWorker? FindListeningWorker(string grpcAddress)
    {
        var process = Processes.FirstOrDefault(process => process.Worker.Profile.GrpcAddress == grpcAddress);
        return process is { Worker.IsListening: true } ? process.Worker : null;
    }

    private void CollectProblems(WorkerProcess process)
    {
        foreach (var problem in process.Worker.DrainProblems())
        {
            problems.Add(WithTimestamp(problem));
        }
    }

    private string WithTimestamp(string message) =>
        string.Create(CultureInfo.InvariantCulture, $"{Timeline.Elapsed:hh\\:mm\\:ss\\.f} {message}");
}
