using System.Collections.Immutable;
using System.Globalization;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>
/// Generates scenarios in which workers return to shards. One worker is drained and undrained. The drain of a second
/// one then gives it shards back, and that worker is undrained too, often in the middle of its moves.
/// </summary>
internal sealed class RandomReturns
{
    // Long enough for a drain to remove its first replicas.
    private static readonly TimeSpan FirstDrainTime = TimeSpan.FromMinutes(3);

    // The time for an operator to notice a freeze, and to end it.
    private static readonly TimeSpan ReactionTime = TimeSpan.FromMinutes(5);

    private readonly Random random;
    private readonly Scenario faults;
    private readonly int[] shuffledWorkers;
    private readonly List<ScenarioStep> steps = [];

    // The driver refuses a drain while new shards are still starting.
    private TimeSpan now = TimeSpan.FromSeconds(30);

    private RandomReturns(int seed, WorkerKind kind)
    {
        // The complement gives other numbers than those of the random faults.
        random = new Random(~seed);
        faults = RandomScenario.Of(seed, kind);
        shuffledWorkers = [.. Enumerable.Range(1, faults.Workers).OrderBy(_ => random.Next())];
    }

    private int FirstWorker => shuffledWorkers[0];

    private int SecondWorker => shuffledWorkers[1];

    /// <summary>The faults of <see cref="RandomScenario"/> hit while the replicas return.</summary>
    public static Scenario UnderFaults(int seed, WorkerKind kind) => new RandomReturns(seed, kind).CreateWithFaults();

    /// <summary>The driver gets back a state from before some of the returns.</summary>
    public static Scenario AcrossRestore(int seed) =>
        new RandomReturns(seed, WorkerKind.FullSnapshots).CreateWithRestore();

    /// <summary>
    /// The whole site fails during or after a drain, and gets a backup from before some of its moves. No worker starts
    /// a shard in the freeze, so that ends by force.
    /// </summary>
    public static Scenario AcrossForcedRestore(int seed) =>
        new RandomReturns(seed, WorkerKind.FullSnapshots).CreateWithForcedRestore();

    private Scenario CreateWithFaults()
    {
        DrainInTurn();
        Wait(20, 120);
        Add(StepKind.Undrain, SecondWorker);

        // A pause of the writes covers the drains too.
        steps.AddRange(faults.Steps.Select(step =>
            step.Do == StepKind.PauseWrites ? step with { For = step.For + now } : step with { At = step.At + now }));
        return Create("Replicas return under random faults.");
    }

    private Scenario CreateWithRestore()
    {
        DrainInTurn();
        Wait(60, 240);
        AddDriverFault(DriverFault.Backup, at: now * random.NextDouble());
        if (random.Next(2) == 0)
        {
            Add(StepKind.Undrain, SecondWorker);
            Wait(5, 120);
        }

        if (random.Next(3) == 0)
        {
            AddDriverFault(DriverFault.SilentRestore, now);
            Wait(10, 60);
            AddDriverFault(DriverFault.Freeze, now);
        }
        else
        {
            AddDriverFault(DriverFault.Restore, now, duration: TimeSpan.FromSeconds(random.Next(1, 60)));
        }

        // The older state may still drain either worker. Afterwards, replicas must be able to return again.
        now += ReactionTime;
        Add(StepKind.Undrain, FirstWorker);
        Add(StepKind.Undrain, SecondWorker);
        Wait(10, 60);
        DrainInTurn();
        return Create("Replicas return before and after a restore.");
    }

    private Scenario CreateWithForcedRestore()
    {
        Add(StepKind.Drain, FirstWorker);
        Wait(1, 40);
        AddDriverFault(DriverFault.Backup, now);
        Wait(60, 180);
        steps.Add(new() { At = now, Do = StepKind.PowerCut, For = TimeSpan.FromSeconds(30) });
        AddDriverFault(DriverFault.Restore, now, duration: TimeSpan.FromSeconds(20));
        Wait(50, 90);
        AddDriverFault(DriverFault.ForceLeaveFreeze, now);

        // Meanwhile, the restored driver wants to repeat the moves of the drain.
        now += ReactionTime;
        Add(StepKind.Undrain, FirstWorker);
        return Create("A forced restore forgets moves.");
    }

    private void DrainInTurn()
    {
        Add(StepKind.Drain, FirstWorker);
        now += FirstDrainTime;
        Add(StepKind.Undrain, FirstWorker);
        Wait(5, 30);
        Add(StepKind.Drain, SecondWorker);
    }

    private Scenario Create(string about) => faults with
    {
        About = about,
        CanRejoin = true,
        WithoutRejoin = PickWorkersWithoutRejoin(),
        Steps = [.. steps.OrderBy(step => step.At)],
    };

    // In every second seed, some workers cannot return. Three that can must remain when a third has left for good.
    private ImmutableArray<int> PickWorkersWithoutRejoin()
    {
        const int ReplicationFactor = 3;
        var count = int.IsEvenInteger(faults.Seed) ? faults.Workers - (faults.Workers / 3) - ReplicationFactor : 0;
        return [.. shuffledWorkers.TakeLast(count).Order()];
    }

    private void Add(StepKind kind, int worker) =>
        steps.Add(new() { At = now, Do = kind, Workers = worker.ToString(CultureInfo.InvariantCulture) });

    private void AddDriverFault(DriverFault fault, TimeSpan at, TimeSpan duration = default)
    {
        var wholeSeconds = TimeSpan.FromSeconds((int)at.TotalSeconds);
        steps.Add(new() { At = wholeSeconds, Do = StepKind.Driver, Fault = fault, For = duration });
    }

    private void Wait(int minSeconds, int maxSeconds) =>
        now += TimeSpan.FromSeconds(random.Next(minSeconds, maxSeconds + 1));
}
