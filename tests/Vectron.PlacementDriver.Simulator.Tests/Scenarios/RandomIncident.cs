using System.Globalization;
using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>
/// Generates an incident from a seed: several steps whose timing matters, and that may need an operator. The random
/// faults of <see cref="RandomScenario"/> follow, so that they meet what the incident has left behind.
/// </summary>
internal sealed class RandomIncident
{
    // These workers join during an incident. RandomScenario has two more, and the operator gets the rest.
    private const int LaterWorkerCount = 2;
    private const int OperatorsWorkerCount = 4;

    // The time for an operator to notice an incident, and to end a freeze.
    private static readonly TimeSpan ReactionTime = TimeSpan.FromMinutes(5);

    private readonly Random random;
    private readonly Scenario faults;
    private readonly List<ScenarioStep> steps = [];
    private TimeSpan now;

    private RandomIncident(int seed, WorkerKind kind)
    {
        // The complement gives other numbers than those of the random faults.
        random = new Random(~seed);
        faults = RandomScenario.Of(seed, kind);
    }

    private enum Contents
    {
        Vectors,
        NeverWritten,
        OnlyDeletes,
    }

    private string LaterWorkers => Format(faults.Workers + faults.Spare + 1, LaterWorkerCount);

    public static Scenario Of(int seed, WorkerKind kind) => new RandomIncident(seed, kind).Create();

    private Scenario Create()
    {
        Func<Scenario, Scenario>[] incidents = [RepeatHeartbeats, CutPowerDuringMove, FreezeByHand, ReturnOlderState];
        var scenario = incidents[random.Next(incidents.Length)](WithContents((Contents)random.Next(3)));
        var end = now + ReactionTime;
        var faultSteps = faults.Steps.Select(step => Postpone(MakeHonest(step), end));
        return scenario with
        {
            About = "An incident, and then random faults.",
            Spare = faults.Spare + LaterWorkerCount + OperatorsWorkerCount,
            Steps = [.. steps.Concat(faultSteps).OrderBy(step => step.At)],
        };
    }

    private Scenario WithContents(Contents contents) => contents switch
    {
        Contents.NeverWritten => faults with { Vectors = 0, Idle = true },
        Contents.OnlyDeletes => faults with { DeletesOnly = true },
        _ => faults,
    };

    // A node hangs just as the writes begin, so its workers repeat their heartbeats.
    private Scenario RepeatHeartbeats(Scenario scenario)
    {
        var isUnwritten = scenario.Vectors == 0;
        Wait(10, 30);
        if (random.Next(2) == 0)
        {
            Add(StepKind.PowerCut, duration: PickSeconds(1, 20));
            Wait(40, 60);
        }
        else
        {
            for (var number = 1; number <= scenario.Workers; number++)
            {
                Add(StepKind.Restart, Format(number), PickSeconds(1, 5));
                Wait(20, 30);
            }
        }

        Wait(15, 30);
        Add(StepKind.RepeatHeartbeat, Format(random.Next(1, scenario.Workers), count: 2), PickSeconds(5, 45));
        Wait(0, 8);
        if (!isUnwritten || scenario.Kind == WorkerKind.ForgetsIndex)
        {
            return scenario;
        }

        steps.Add(new() { At = TimeSpan.Zero, Do = StepKind.PauseWrites, For = now });
        return scenario with { Idle = false };
    }

    // The drained worker stays off, and its disk may be gone too.
    private Scenario CutPowerDuringMove(Scenario scenario)
    {
        var source = Format(random.Next(1, scenario.Workers + 1));
        Add(StepKind.Start, LaterWorkers);
        Wait(15, 20);
        Add(StepKind.Drain, source);
        Wait(10, 60);
        if (random.Next(4) > 0)
        {
            Add(random.Next(4) == 0 ? StepKind.Destroy : StepKind.Kill, source);
        }

        Add(StepKind.PowerCut, duration: PickSeconds(1, 120));
        WaitForMoves();
        return scenario with { InstallTime = PickSeconds(0, 30), OpenTime = PickSeconds(0, 10) };
    }

    private Scenario FreezeByHand(Scenario scenario)
    {
        if (random.Next(2) == 0)
        {
            Add(StepKind.Start, LaterWorkers);
        }

        Wait(10, 120);
        AddDriverFault(DriverFault.Freeze);
        Wait(0, 60);
        Add(StepKind.RepeatHeartbeat, Format(random.Next(1, scenario.Workers + 1)), PickSeconds(5, 45));
        return scenario;
    }

    // The operator follows "The nodes were reset to older data" in docs/reference/disasters.md.
    private Scenario ReturnOlderState(Scenario scenario)
    {
        Wait(10, 60);
        AddDriverFault(DriverFault.Backup);
        Wait(1, 30);
        var hasLaterWorkers = random.Next(2) == 0;
        Add(hasLaterWorkers ? StepKind.Start : StepKind.Drain, hasLaterWorkers ? LaterWorkers : "1");
        Wait(20, 120);
        var hasLaterCollection = hasLaterWorkers && random.Next(2) == 0;
        if (hasLaterCollection)
        {
            steps.Add(new() { At = now, Do = StepKind.Create, Collection = "later" });
        }

        Wait(20, 400);
        AddDriverFault(DriverFault.SilentRestore);
        Wait(10, 180);

        // Only the newer backup keeps later workers and collections. Otherwise a freeze skips the ids.
        var restores = hasLaterWorkers || random.Next(2) == 0;
        AddDriverFault(restores ? DriverFault.Restore : DriverFault.Freeze, PickSeconds(1, 60));
        if (!hasLaterWorkers)
        {
            // The older state has forgotten the drain.
            now += ReactionTime;
            Add(StepKind.Drain, "1");
            WaitForMoves();
        }

        return scenario;
    }

    private ScenarioStep MakeHonest(ScenarioStep step) => step switch
    {
        { Do: StepKind.Lie } =>
            step with { Do = StepKind.RepeatHeartbeat, Lie = WorkerLie.None, For = PickSeconds(5, 45) },
        { Workers: "spare" } => step with { Workers = Format(faults.Workers + 1, faults.Spare) },
        _ => step,
    };

    // A pause of the writes covers the incident too.
    private static ScenarioStep Postpone(ScenarioStep step, TimeSpan delay) =>
        step.Do == StepKind.PauseWrites ? step with { For = step.For + delay } : step with { At = step.At + delay };

    private void Add(StepKind kind, string workers = "", TimeSpan duration = default) =>
        steps.Add(new() { At = now, Do = kind, Workers = workers, For = duration });

    private void AddDriverFault(DriverFault fault, TimeSpan duration = default) =>
        steps.Add(new() { At = now, Do = StepKind.Driver, Fault = fault, For = duration });

    // A second worker must not leave for good before the first one's replicas are replaced.
    private void WaitForMoves()
    {
        if (faults.Steps.Any(step => step.Do is StepKind.Kill or StepKind.Wipe or StepKind.Drain))
        {
            now += RandomScenario.RecoveryTime;
        }
    }

    private void Wait(int minSeconds, int maxSeconds) => now += PickSeconds(minSeconds, maxSeconds);

    private TimeSpan PickSeconds(int min, int max) => TimeSpan.FromSeconds(random.Next(min, max + 1));

    private static string Format(int firstWorker, int count = 1) =>
        string.Create(CultureInfo.InvariantCulture, $"{firstWorker}-{firstWorker + count - 1}");
}
