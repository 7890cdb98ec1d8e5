using Vectron.PlacementDriver.Simulator.Cluster;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.StateMachine.Pools;

namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <content>Turns the jobs into steps.</content>
internal sealed partial class StormGenerator
{
    private const int SparesForJobs = 6;
    private const string FirstCollection = "docs-1";

    // A new worker has registered after this time, so that an operator can count on it.
    private static readonly TimeSpan StartTime = TimeSpan.FromSeconds(15);

    private readonly HashSet<int> leavingNumbers = [];
    private int startedSpares;

    private void DrawJobs()
    {
        // The scrubber's first round comes within a minute.
        var at = Seconds(5, 70);
        foreach (var job in jobs.Distinct())
        {
            steps.AddRange(CreateSteps(job, at));
            at += OneIn(2) ? Seconds(0, 40) : Seconds(100, 240);
        }
    }

    private ScenarioStep[] CreateSteps(Job job, TimeSpan at) => job switch
    {
        Job.NewWorkers => StartSpares(at, random.Next(1, 4)),
        Job.Drain => Replace(StepKind.Drain, at, count: 1),
        Job.Decommission => Replace(StepKind.Decommission, at, count: Pick(1, 3, 3)),
        Job.AnotherFactor => ChangeFactor(at),
        Job.Split => Split(at),
        Job.Merge => [new() { At = at, Do = StepKind.Set, Setting = "merge_vectors", Value = 1_000_000 }],
        Job.FullDisk =>
        [
            new() { At = at, Do = StepKind.FillDisk, Workers = PickFirstWorker(), Value = 88 },
            .. StartSpares(at + Seconds(0, 60), count: 1),
        ],
        Job.DamagedCopy => Damage(at),
        Job.OwnPool => GiveOwnPool(at),
        _ => Restore(at),
    };

    private ScenarioStep[] StartSpares(TimeSpan at, int count)
    {
        var first = cluster.Workers + startedSpares + 1;
        startedSpares = Math.Min(startedSpares + count, SparesForJobs);
        var last = cluster.Workers + startedSpares;
        return first > last ? [] : [new() { At = at, Do = StepKind.Start, Workers = $"{first}-{last}" }];
    }

    private ScenarioStep[] Replace(StepKind kind, TimeSpan at, int count)
    {
        int[] staying = [.. Enumerable.Range(1, cluster.Workers).Except(leavingNumbers)];
        int[] leaving = [.. staying.Skip(random.Next(Math.Max(1, staying.Length - count + 1))).Take(count)];
        if (leaving.Length == 0)
        {
            return [];
        }

        leavingNumbers.UnionWith(leaving);
        var needsSpares = staying.Length + startedSpares - leaving.Length < 3 || OneIn(2);
        return
        [
            .. StartSpares(at, needsSpares ? leaving.Length : 0),
            new() { At = at + StartTime, Do = kind, Workers = string.Join(',', leaving) },
        ];
    }

    private ScenarioStep[] ChangeFactor(TimeSpan at)
    {
        var change = new ScenarioStep { At = at + StartTime, Do = StepKind.SetFactor, Collection = FirstCollection };
        if (OneIn(4))
        {
            return [change with { Value = 1 }];
        }

        ScenarioStep[] back = OneIn(2) ? [change with { At = at + Seconds(60, 240), Value = 3 }] : [];
        return [.. StartSpares(at, Math.Max(0, 5 - cluster.Workers)), change with { Value = 5 }, .. back];
    }

    private ScenarioStep[] Split(TimeSpan at)
    {
        settings["gateways_fan_out"] = 1;
        var shards = ShardsPerCollection * (Has(Feature.SeveralShards) ? 2 : Pick(2, 4));
        return [new() { At = at, Do = StepKind.Split, Collection = FirstCollection, Value = shards }];
    }

    private ScenarioStep[] Damage(TimeSpan at)
    {
        var workers = OneIn(2) ? "1,2" : PickFirstWorker();
        return
        [
            new() { At = at, Do = StepKind.LoseWrites, Workers = workers, Value = cluster.Vectors / Pick(3, 20) },
            .. StartSpares(at + Seconds(0, 90), count: random.Next(2)),
        ];
    }

    // The pool gets the new workers before their start, or else the first ones, which must then shed the other tenants.
    private ScenarioStep[] GiveOwnPool(TimeSpan at)
    {
        if (StartSpares(at + TimeSpan.FromSeconds(5), count: Pick(3, 4)) is not [var start])
        {
            return [];
        }

        var add = new ScenarioStep { At = at, Do = StepKind.AddToPool, Workers = start.Workers, Pool = "own" };
        add = OneIn(3) ? add with { At = start.At + StartTime, Workers = "1-3" } : add;
        var move = new ScenarioStep
        {
            At = add.At + StartTime + Seconds(5, 30),
            Do = StepKind.SetPool,
            Collection = FirstCollection,
            Pool = add.Pool,
        };
        var firstMember = add.Workers.Split('-')[0];
        var later = move.At + Seconds(10, 200);
        return random.Next(4) switch
        {
            0 => [add, start, move, move with { At = later, Pool = PoolName.Default }],
            1 => [add, start, move, add with { At = later, Workers = firstMember, Pool = PoolName.Default }],
            _ => [add, start, move],
        };
    }

    private ScenarioStep[] Restore(TimeSpan at)
    {
        var backup = new ScenarioStep { At = at, Do = StepKind.Driver, Fault = DriverFault.Backup };
        return [backup, backup with { At = at + Seconds(5, 90), Fault = DriverFault.Restore, For = Seconds(1, 30) }];
    }
}
