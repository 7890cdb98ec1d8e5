using System.Globalization;
using Vectron.PlacementDriver.Simulator.Scenarios;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>
/// Generates a scenario in which copies on unchanged workers miss inserts, updates or deletes. The workers may then get
/// the recommended changes, and a drain may spread the damage. An operator has to repair it.
/// </summary>
internal sealed class RandomDamage
{
    // One of them replaces the drained worker. The operator may start the others.
    private const int SpareWorkerCount = 3;

    // An outage of a minute then outlasts the log that a group keeps.
    private const int WritesPerSecondAndShard = 3;

    private static readonly (int Updates, int Deletes)[] Percentages =
        [(0, 0), (100, 0), (100, 0), (0, 10), (0, 100), (30, 30), (80, 20)];

    private readonly Random random;
    private readonly int workerCount;
    private readonly List<ScenarioStep> steps = [];
    private readonly HashSet<string> damagedWorkers = [];
    private TimeSpan now;

    private RandomDamage(int seed)
    {
        random = new Random(seed);
        workerCount = random.GetItems<int>([3, 3, 3, 4, 5], length: 1)[0];
    }

    public static Scenario Of(int seed) => new RandomDamage(seed).Create(seed, beginsWithMove: false);

    /// <summary>The same, but a copy is replaced before any misses writes.</summary>
    public static Scenario AfterMove(int seed) => new RandomDamage(seed).Create(seed, beginsWithMove: true);

    private Scenario Create(int seed, bool beginsWithMove)
    {
        var shardCount = random.Next(1, 3);
        Add(new() { At = now, Do = StepKind.Set, Setting = "shards_per_collection", Value = shardCount });
        Add(new() { At = now, Do = StepKind.Set, Setting = "down_after_ms", Value = 150_000 });
        Add(new() { At = now, Do = StepKind.Create, Collection = "docs" });
        Wait(15, 40);
        if (beginsWithMove)
        {
            ReplaceDisk();
        }

        for (var outages = random.Next(1, 3); outages > 0; outages--)
        {
            MissWrites();
        }

        var isUpgraded = random.Next(5) > 0;
        if (isUpgraded)
        {
            Add(StepKind.Upgrade, $"1-{workerCount + SpareWorkerCount}", PickSeconds(1, 10));
            Wait(30, 40);
        }

        if (isUpgraded && random.Next(5) > 0)
        {
            Drain();
        }

        if (random.Next(3) > 0)
        {
            Add(StepKind.PauseWrites);
        }

        var cacheTime = TimeSpan.FromSeconds(random.Next(4) == 0 ? 20 : 1);
        return new Scenario
        {
            About = "Copies miss writes, and an operator repairs them.",
            Seed = seed,
            Workers = workerCount,
            Spare = SpareWorkerCount,
            Collections = 0,
            FullSnapshots = false,
            ReportsDiskIds = true,
            InstallTime = PickSeconds(0, 15),
            RequestRate = WritesPerSecondAndShard * shardCount,
            RouteCache = cacheTime,
            ResolveCache = cacheTime,
            Steps = [.. steps],
            End = new ScenarioEndState { Within = TimeSpan.FromHours(3), Spread = int.MaxValue, Refusals = null },
        };
    }

    // The new replica gets an empty snapshot if the log has been compacted by then, and holds only the later writes.
    private void ReplaceDisk()
    {
        var worker = PickWorker();
        damagedWorkers.Add(worker);
        Add(StepKind.Wipe, worker, PickSeconds(1, 10));
        Wait(120, 240);
    }

    // A restart leaves evidence against the copy, but a network fault does not.
    private void MissWrites()
    {
        var (updates, deletes) = Percentages[random.Next(Percentages.Length)];
        var outage = PickSeconds(30, 100);
        var duration = outage + PickSeconds(5, 25);
        AddShareOfWrites(StepKind.UpdateVectors, updates, duration);
        AddShareOfWrites(StepKind.DeleteVectors, deletes, duration);
        var worker = PickSoundWorkerMostly();
        damagedWorkers.Add(worker);
        Add(random.Next(4) == 0 ? StepKind.Isolate : StepKind.Restart, worker, outage);
        now += duration;
        var staysIdle = random.Next(4) == 0;
        if (staysIdle)
        {
            Add(StepKind.PauseWrites);
        }

        Wait(15, 30);
    }

    // Whichever copy leads fills the target.
    private void Drain()
    {
        var source = PickSoundWorkerMostly();
        Add(StepKind.Start, Format(workerCount + 1));
        Wait(10, 15);
        Add(StepKind.Drain, source);
        Wait(3, 20);
        var fault = random.GetItems<StepKind>([StepKind.Kill, StepKind.Destroy, StepKind.Pause], 1)[0];
        Add(fault, source);
        Wait(30, 240);
    }

    private void AddShareOfWrites(StepKind kind, int percent, TimeSpan duration)
    {
        if (percent > 0)
        {
            Add(new() { At = now, Do = kind, Value = percent, For = duration });
        }
    }

    private void Add(StepKind kind, string workers = "", TimeSpan duration = default) =>
        Add(new() { At = now, Do = kind, Workers = workers, For = duration });

    private void Add(ScenarioStep step) => steps.Add(step);

    private void Wait(int minSeconds, int maxSeconds) => now += PickSeconds(minSeconds, maxSeconds);

    private TimeSpan PickSeconds(int min, int max) => TimeSpan.FromSeconds(random.Next(min, max + 1));

    private string PickSoundWorkerMostly()
    {
        var worker = PickWorker();
        return damagedWorkers.Contains(worker) ? PickWorker() : worker;
    }

    private string PickWorker() => Format(random.Next(1, workerCount + 1));

    private static string Format(int number) => number.ToString(CultureInfo.InvariantCulture);
}
