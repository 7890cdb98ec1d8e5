using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>
/// Generates a small cluster and a few faults from a seed. The cluster can always recover, because only one worker at a
/// time leaves permanently, and enough workers remain.
/// </summary>
internal static class RandomScenario
{
    /// <summary>The last of this many writes is entry 101, at which a group takes its first snapshot.</summary>
    public const int VectorsUpToFirstSnapshot = 97;

    private const int SpareWorkerCount = 2;

    /// <summary>Long enough for the driver to declare a worker down and to finish the resulting repairs.</summary>
    public static readonly TimeSpan RecoveryTime = TimeSpan.FromMinutes(45);

    // The time from a worker's start until its replicas have caught up.
    private static readonly TimeSpan RejoinTime = TimeSpan.FromSeconds(30);

    private static readonly StepKind[] TemporaryFaults =
    [
        StepKind.Restart, StepKind.Restart, StepKind.Cut, StepKind.Lie, StepKind.Stall, StepKind.Readdress,
        StepKind.Create, StepKind.Delete, StepKind.Driver, StepKind.Driver,
    ];

    private static readonly StepKind[] PermanentFaults = [StepKind.Kill, StepKind.Drain, StepKind.Wipe, StepKind.Start];

    // First split every shard that has a few vectors. Later, allow all shards to merge.
    private static readonly ImmutableArray<ScenarioStep> SplitSteps =
    [
        new() { At = TimeSpan.Zero, Do = StepKind.Set, Setting = "split_vectors", Value = 5 },
        new() { At = TimeSpan.Zero, Do = StepKind.Scrub, Every = TimeSpan.FromMinutes(4), Times = 9 },
        new() { At = TimeSpan.FromMinutes(20), Do = StepKind.Set, Setting = "split_vectors", Value = 0 },
        new() { At = TimeSpan.FromMinutes(25), Do = StepKind.Set, Setting = "merge_vectors", Value = 1_000_000 },
    ];

    public static Scenario Of(int seed)
    {
        var random = new Random(seed);
        var workerCount = random.Next(4, 9);
        var collectionCount = random.Next(1, 4);
        var shouldSplit = seed % 3 == 0;
        var scenario = new Scenario
        {
            CanSplit = shouldSplit,
            About = "Random faults.",
            Seed = seed,
            Workers = workerCount,
            Spare = SpareWorkerCount,
            Zones = random.Next(3) == 0 ? ["a", "b", "c"] : [],
            Collections = collectionCount,
            ReportsDiskIds = random.Next(2) == 0,
            LossPerMille = random.Next(3) == 0 ? random.Next(200) : 0,
            Steps = [.. shouldSplit ? SplitSteps : [], .. CreateSteps(random, workerCount, collectionCount)],
            // Allow any number of refused requests. The driver correctly refuses a drain while a required target worker
            // is silent.
            End = new ScenarioEndState { Within = TimeSpan.FromHours(4), Spread = int.MaxValue, Refusals = null },
        };
        return scenario with { ReportsDiskIds = scenario.ReportsDiskIds || HasWipeWhileTwoOtherWorkersAreOffline(scenario.Steps) };
    }

    public static Scenario Of(int seed, WorkerKind kind)
    {
        var scenario = Of(seed).WithWorkerKind(kind);
        return kind switch
        {
            // With today's version of the Vectron worker, the driver detects a lost disk only if disk ids are reported.
            WorkerKind.Today => scenario with { ReportsDiskIds = true },

            // Workers that follow the original specification cannot report disk ids. Replace wipes with restarts if an
            // unreported wipe would lose writes.
            WorkerKind.Specification when HasWipeWhileTwoOtherWorkersAreOffline(scenario.Steps) =>
                scenario with { Steps = [.. scenario.Steps.Select(step => step.Do == StepKind.Wipe ? step with { Do = StepKind.Restart } : step)] },

            // Workers forget their index only in idle shards. A leader without an index cannot fill a wiped worker,
            // and without disk ids the wipe looks like a restart. See WipedWorkerTests.
            WorkerKind.ForgetsIndex => WithoutWritesDuringFaults(scenario) with
            {
                ReportsDiskIds = scenario.ReportsDiskIds || scenario.Steps.Any(step => step.Do == StepKind.Wipe),
            },
            _ => scenario,
        };
    }

    // The writes resume after the faults, so that delayed moves can finish.
    private static Scenario WithoutWritesDuringFaults(Scenario scenario)
    {
        var duration = scenario.LastStepEnd + RejoinTime;
        var pause = new ScenarioStep { At = TimeSpan.Zero, Do = StepKind.PauseWrites, For = duration };
        return scenario with { Vectors = VectorsUpToFirstSnapshot, Steps = scenario.Steps.Insert(0, pause) };
    }

    // If a worker is wiped while two others are offline, Raft itself can lose writes, unless the wiped worker gets a
    // new id. See WipedWorkerTests.
    private static bool HasWipeWhileTwoOtherWorkersAreOffline(ImmutableArray<ScenarioStep> steps) => steps.Any(wipe => wipe.Do == StepKind.Wipe
        && steps.Where(step => step.Do == StepKind.Restart && step.Workers != wipe.Workers && DoOutagesOverlap(step, wipe))
            .DistinctBy(step => step.Workers).Count() >= 2);

    private static bool DoOutagesOverlap(ScenarioStep first, ScenarioStep second) =>
        first.At < second.At + second.For + RejoinTime && second.At < first.At + first.For + RejoinTime;

    private static ImmutableArray<ScenarioStep> CreateSteps(Random random, int workerCount, int collectionCount)
    {
        var steps = ImmutableArray.CreateBuilder<ScenarioStep>();
        var at = TimeSpan.Zero;
        var earliestPermanentFaultAt = TimeSpan.Zero;
        var removableWorkers = new Queue<int>(Enumerable.Range(1, workerCount).OrderBy(_ => random.Next()).Take(workerCount / 3));
        var deletableCollections = new Queue<string>(Enumerable.Range(1, collectionCount).Select(GetCollectionName));
        for (var i = random.Next(1, 9); i > 0; i--)
        {
            at += TimeSpan.FromSeconds(random.Next(1, 400));
            var step = random.Next(3) == 0 && at >= earliestPermanentFaultAt
                ? CreatePermanentFaultStep(random, removableWorkers)
                : CreateTemporaryFaultStep(random, workerCount, i, deletableCollections);
            if (step is null)
            {
                continue;
            }

            earliestPermanentFaultAt = PermanentFaults.Contains(step.Do) ? at + RecoveryTime : earliestPermanentFaultAt;
            steps.Add(step with { At = at });
        }

        return steps.ToImmutable();
    }

    private static ScenarioStep? CreatePermanentFaultStep(Random random, Queue<int> removableWorkers)
    {
        var kind = PermanentFaults[random.Next(PermanentFaults.Length)];
        if (kind == StepKind.Start)
        {
            return new ScenarioStep { At = default, Do = kind, Workers = "spare" };
        }

        return removableWorkers.TryDequeue(out var leavingWorker)
            ? new ScenarioStep
            {
                At = default,
                Do = kind,
                Workers = FormatNumber(leavingWorker),
                For = kind == StepKind.Wipe ? TimeSpan.FromSeconds(random.Next(1, 60)) : TimeSpan.Zero,
            }
            : null;
    }

    private static ScenarioStep? CreateTemporaryFaultStep(Random random, int workerCount, int stepNumber, Queue<string> deletableCollections)
    {
        var kind = TemporaryFaults[random.Next(TemporaryFaults.Length)];
        var duration = TimeSpan.FromSeconds(random.Next(1, 300));
        return kind switch
        {
            StepKind.Create => new ScenarioStep { At = default, Do = kind, Collection = $"extra-{FormatNumber(stepNumber)}" },
            StepKind.Delete => deletableCollections.TryDequeue(out var name)
                ? new ScenarioStep { At = default, Do = kind, Collection = name }
                : null,
            StepKind.Driver => new ScenarioStep
            {
                At = default,
                Do = kind,
                Fault = DriverFault.LeaderKilled,
                For = TimeSpan.FromSeconds(random.Next(1, 90)),
                Every = TimeSpan.FromSeconds(random.Next(100, 200)),
                Times = random.Next(1, 4),
            },
            // Pick a single worker, because restarting "all" would also bring back the workers that were killed.
            _ => new ScenarioStep
            {
                At = default,
                Do = kind,
                Workers = FormatNumber(random.Next(1, workerCount + 1)),
                For = kind == StepKind.Readdress ? TimeSpan.Zero : duration,
                Lie = kind == StepKind.Lie ? (WorkerLie)random.Next(1, 4) : WorkerLie.None,
            },
        };
    }

    private static string GetCollectionName(int number) => $"docs-{FormatNumber(number)}";

    private static string FormatNumber(int number) => number.ToString(CultureInfo.InvariantCulture);
}
