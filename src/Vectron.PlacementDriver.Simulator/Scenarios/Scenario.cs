using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Serialization;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Groups;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Scenarios;

/// <summary>A scenario for a cluster: its setup, what happens to it, and how it must end.</summary>
/// <remarks>
/// The JSON writer omits zero and false. <c>JsonIgnoreCondition.Never</c> keeps them for a property that would
/// otherwise be read back with a different initial value.
/// </remarks>
internal sealed record Scenario
{
    private const int FirstGrpcPort = 6201;
    private const long BytesPerMebibyte = 1024 * 1024;

    /// <summary>A description of the scenario.</summary>
    public string About { get; init; } = "";

    /// <summary>The random seed for elections, delays and message loss.</summary>
    public int Seed { get; init; } = 1;

    /// <summary>The number of workers that start at the beginning, 1 to 10,000.</summary>
    public required int Workers { get; init; }

    /// <summary>The number of additional workers that the scenario's steps can start later, 0 to 10,000.</summary>
    public int Spare { get; init; }

    /// <summary>
    /// The number of search-only workers, 0 to 10,000. They start at the beginning and get the highest worker numbers.
    /// </summary>
    public int SearchOnly { get; init; }

    /// <summary>The zones, assigned to the workers round-robin. May be empty.</summary>
    public ImmutableArray<string> Zones { get; init; } = [];

    /// <summary>The number of collections created at the beginning, 0 to 1,000.</summary>
    public int Collections { get; init; } = 1;

    /// <summary>Whether workers report the ids of their data disks, which current Vectron workers do not do.</summary>
    [JsonPropertyName("names_disks")]
    public bool ReportsDiskIds { get; init; }

    /// <summary>Whether workers can split and merge shards and report shard sizes. See changes 20 and 21.</summary>
    public bool CanSplit { get; init; }

    /// <summary>Whether workers report the sizes of their shards and disks. See change 20.</summary>
    public bool Counts { get; init; }

    /// <summary>How many vectors fit on the disk of a worker that reports counts; 0 for any number.</summary>
    public int DiskVectors { get; init; }

    /// <summary>The workers that differ from the others.</summary>
    public ImmutableArray<MachineGroup> Machines { get; init; } = [];

    /// <summary>Whether workers with <see cref="FullSnapshots"/> can return to shards that they have left.</summary>
    public bool CanRejoin { get; init; }

    /// <summary>The numbers of the workers that cannot return, in spite of <see cref="CanRejoin"/>.</summary>
    public ImmutableArray<int> WithoutRejoin { get; init; } = [];

    /// <summary>Whether workers hurry their heartbeats while their shards change.</summary>
    public bool Prompt { get; init; }

    /// <summary>Whether workers know members without a vote.</summary>
    public bool Learners { get; init; }

    /// <summary>Whether workers hand shards over to the leaders that the driver prefers.</summary>
    public bool LeaderTransfer { get; init; }

    /// <summary>
    /// Whether the workers' snapshots contain vectors. If so, the workers report this capability. Snapshots of current
    /// Vectron workers contain no vectors, so a replica that joins after the log was compacted is empty.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public bool FullSnapshots { get; init; } = true;

    /// <summary>
    /// Whether workers with <see cref="FullSnapshots"/> forget their applied index when they restart. See
    /// <see cref="WorkerKind.ForgetsIndex"/>.
    /// </summary>
    public bool ForgetsIndex { get; init; }

    /// <summary>
    /// Whether workers implement only the original specification. If so, <see cref="FullSnapshots"/> is ignored.
    /// </summary>
    public bool SpecificationOnly { get; init; }

    /// <summary>
    /// The kind of the workers that hold replicas. <see cref="WorkerKind.Today"/> simulates current Vectron workers.
    /// </summary>
    public WorkerKind Kind => this switch
    {
        { SpecificationOnly: true } => WorkerKind.Specification,
        { FullSnapshots: true, ForgetsIndex: true } => WorkerKind.ForgetsIndex,
        { FullSnapshots: true } => WorkerKind.FullSnapshots,
        _ => WorkerKind.Today,
    };

    /// <summary>The number of vectors written to each initial shard before the steps begin, 0 to 10,000.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public int Vectors { get; init; } = 150;

    /// <summary>The first collection gets this many vectors in each shard instead; 0 for no difference.</summary>
    public int FirstVectors { get; init; }

    /// <summary>How many of those vectors share one entry of the shard's log, 1 to 10,000.</summary>
    public int BatchSize { get; init; } = 1;

    /// <summary>Whether the shards get no writes after those vectors. The gateway still reads and searches.</summary>
    public bool Idle { get; init; }

    /// <summary>Whether every write deletes an id that never existed, so that the shards stay empty.</summary>
    public bool DeletesOnly { get; init; }

    /// <summary>
    /// How many of every 1,000 messages between the workers and the driver are lost, in each direction; 0 to 900.
    /// </summary>
    public int LossPerMille { get; init; }

    /// <summary>The longest delay of a message to or from the driver, in virtual time.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public TimeSpan NetworkDelay { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>How long a restarted worker takes to open a replica that has data.</summary>
    public TimeSpan OpenTime { get; init; }

    /// <summary>How long a new member takes to get its first copy.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public TimeSpan CopyTime { get; init; } = GroupTimings.Realistic.CatchUpTime;

    /// <summary>How long a replica takes to install a snapshot that contains vectors.</summary>
    public TimeSpan InstallTime { get; init; }

    /// <summary>The number of entries that a shard's log keeps before its newest snapshot, at least 1.</summary>
    public int LogLength { get; init; } = GroupTimings.DefaultLogLength;

    /// <summary>The time between a worker's heartbeats, at least 100 ms.</summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How many times a second the gateway writes, reads and searches, 1 to 1,000.</summary>
    public int RequestRate { get; init; } = 1;

    /// <summary>How long the gateway keeps the routes of a collection.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public TimeSpan RouteCache { get; init; } = CachedRoutes.TimeToLive;

    /// <summary>
    /// How long the gateway keeps the route of each vector that it has used. That route comes from the cached routes of
    /// the collection, so the two times can add up.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.Never)]
    public TimeSpan ResolveCache { get; init; } = CachedRoutes.MaxResolveLifetime;

    /// <summary>The steps, in time order.</summary>
    public ImmutableArray<ScenarioStep> Steps { get; init; } = [];

    /// <summary>The required final state.</summary>
    public ScenarioEndState End { get; init; } = new();

    /// <summary>When the last step ends, on the same time scale as <see cref="ScenarioStep.At"/>.</summary>
    public TimeSpan LastStepEnd => Steps.Select(GetEndTime).DefaultIfEmpty(TimeSpan.Zero).Max();

    /// <summary>The prefix of all names in a run, so that runs against the same driver do not collide.</summary>
    public string NamePrefix => string.Create(CultureInfo.InvariantCulture, $"scenario-{Seed}");

    /// <summary>The collections that are created at the beginning.</summary>
    [JsonIgnore]
    public IEnumerable<string> InitialCollections => Enumerable.Range(1, Collections)
        .Select(number => string.Create(CultureInfo.InvariantCulture, $"docs-{number}"));

    /// <summary>Returns the profile of one of the scenario's workers.</summary>
    /// <param name="number">
    /// The worker's 1-based number: initial workers come first, then spare, then search-only.
    /// </param>
    /// <param name="addressChanges">The number of times its gRPC address has changed.</param>
    public WorkerProfile GetWorkerProfile(int number, int addressChanges = 0)
    {
        var host = string.Create(CultureInfo.InvariantCulture, $"{NamePrefix}-worker-{number}.simulated");
        var grpcAddress = string.Create(CultureInfo.InvariantCulture, $"{host}:{FirstGrpcPort + addressChanges}");
        var isSearchOnly = number > Workers + Spare;
        var zone = Zones.IsEmpty ? "" : Zones[(number - 1) % Zones.Length];

        // In every scenario, search-only workers are simulated as current Vectron workers.
        var workerKind = isSearchOnly ? WorkerKind.Today : Kind;
        var usual = new WorkerProfile(grpcAddress, RaftAddress: $"{host}:7201")
        {
            Kind = workerKind,
            IsSearchOnly = isSearchOnly,
            SupportsSplits = CanSplit && !isSearchOnly,
            ReportsCounts = Counts && !isSearchOnly,
            DiskVectors = DiskVectors,
            SupportsRejoin = CanRejoin && !WithoutRejoin.Contains(number),
            IsPrompt = Prompt && !isSearchOnly,
            SupportsLearners = Learners && !isSearchOnly,
            TransfersLeadership = LeaderTransfer && !isSearchOnly,
            Zone = zone,
            ReportsDiskId = ReportsDiskIds,
            OpenTime = OpenTime,
            HeartbeatInterval = HeartbeatInterval,
            MemoryBytes = GetMemoryMebibytes(number) * BytesPerMebibyte,

            // Every second worker reports its groups' members one heartbeat late. The seed picks odd or even workers.
            ReportsMembershipLate = int.IsEvenInteger(number + Seed),
        };
        return Machines.Where(group => group.Workers.Contains(number)).Aggregate(usual, (all, next) => next.Apply(all));
    }

    /// <summary>Returns the numbers of the workers that a step selects.</summary>
    /// <exception cref="FormatException">The scenario has no such workers.</exception>
    public ImmutableArray<int> SelectWorkers(string workers) => WorkerSelection.Parse(this, workers);

    /// <summary>The network quality between workers and driver when the scenario runs in virtual time.</summary>
    public NetworkQuality VirtualTimeNetworkQuality => new(NetworkDelay, LossPerMille);

    // Current Vectron workers report their process's memory. So in a scenario of that kind, workers report 12 to 14.
    private int GetMemoryMebibytes(int workerNumber)
    {
        const int TypicalMebibytes = 13;
        var variation = (workerNumber % 3) - 1;
        return Kind == WorkerKind.Today ? TypicalMebibytes + variation : TypicalMebibytes;
    }

    private static TimeSpan GetEndTime(ScenarioStep step)
    {
        var lastRepetitionAt = step.At + (step.Every * (step.Times - 1));
        return lastRepetitionAt + step.For;
    }
}
