using System.Globalization;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>Generates scenarios in which copies silently lose writes, on workers that can be repaired.</summary>
internal sealed class RandomRepairs(int seed)
{
    private const int ReplicationFactor = 3;

    private readonly Random random = new(seed);
    private readonly List<ScenarioStep> steps = [];
    private TimeSpan now;

    /// <summary>The stage in which a seed has its second failure. Ten seeds in a row cover all.</summary>
    public static RepairStage GetStage(int seed) => RepairStage.All[seed % RepairStage.All.Length];

    /// <summary>One worker is damaged, so that its repairs reach the seed's stage.</summary>
    public static Scenario OfOneWorker(int seed) => new RandomRepairs(seed).CreateForOneWorker();

    /// <summary>Two workers lose the same writes, and outvote the right copy.</summary>
    public static Scenario WithWrongMarks(int seed) => new RandomRepairs(seed).CreateForTwoWorkers();

    private Scenario CreateForOneWorker()
    {
        var removesFirst = GetStage(seed).RemovesFirst;
        var workerCount = removesFirst ? ReplicationFactor : random.Next(4, 6);

        // Six shards are more than may lack a voter at once.
        Begin(shardCount: removesFirst ? random.GetItems<int>([1, 2, 6], length: 1)[0] : random.Next(3, 5));
        LoseWrites(Format(random.Next(1, workerCount + 1)), change: random.Next(4) > 0 ? null : PickChange());
        return Create("One worker's copies silently lose writes.", workerCount);
    }

    private Scenario CreateForTwoWorkers()
    {
        var workerCount = random.GetItems<int>([3, 4, 4, 5], length: 1)[0];
        Begin(shardCount: random.Next(2, 5));
        var first = random.Next(1, workerCount);

        // Deletes are left out. A delete that two copies miss looks exactly like an insert that the third has lost.
        LoseWrites($"{Format(first)}-{Format(first + 1)}", random.Next(3) > 0 ? null : StepKind.UpdateVectors);
        if (random.Next(2) == 0)
        {
            // A later mark for other vectors must not hide the first one.
            Wait(70, 130);
            LoseWrites(Format(random.Next(1, workerCount + 1)), change: null);
        }

        return Create("The copies on two workers silently lose the same writes.", workerCount);
    }

    private void Begin(int shardCount)
    {
        steps.Add(new() { At = now, Do = StepKind.Set, Setting = "shards_per_collection", Value = shardCount });
        steps.Add(new() { At = now, Do = StepKind.Create, Collection = "docs" });
        Wait(60, 120);
    }

    private StepKind PickChange() => random.Next(3) == 0 ? StepKind.DeleteVectors : StepKind.UpdateVectors;

    // Without a step that changes the writes, the lost ones are inserts.
    private void LoseWrites(string workers, StepKind? change)
    {
        if (change is { } kind)
        {
            var duration = TimeSpan.FromSeconds(20);
            steps.Add(new() { At = now, Do = kind, Value = 100, For = duration });
            now += duration;
        }

        steps.Add(new() { At = now, Do = StepKind.LoseWrites, Workers = workers, Value = random.Next(1, 4) });
    }

    private Scenario Create(string about, int workerCount) => new()
    {
        About = about,
        Seed = seed,
        Workers = workerCount,
        Collections = 0,
        CanRejoin = true,
        ReportsDiskIds = true,
        InstallTime = TimeSpan.FromSeconds(random.Next(0, 15)),
        Steps = [.. steps],
        End = new ScenarioEndState { Within = TimeSpan.FromHours(2), Spread = int.MaxValue },
    };

    private void Wait(int minSeconds, int maxSeconds) =>
        now += TimeSpan.FromSeconds(random.Next(minSeconds, maxSeconds + 1));

    private static string Format(int number) => number.ToString(CultureInfo.InvariantCulture);
}
