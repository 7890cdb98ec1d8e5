using System.Collections.Immutable;
using Vectron.PlacementDriver.Simulator.Groups;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Tests.Storms;

/// <summary>Draws a whole storm from a seed. This file draws the cluster, and the others its jobs and faults.</summary>
internal sealed partial class StormGenerator
{
    // The jobs start up to six of these. The others are for the operator.
    private const int SpareCount = 8;

    private readonly Random random;
    private readonly HashSet<Feature> features;
    private readonly Job[] jobs;
    private readonly SortedDictionary<string, long> settings = new(StringComparer.Ordinal);
    private readonly List<ScenarioStep> steps = [];
    private Scenario cluster;

    private StormGenerator(int seed)
    {
        // Random gives similar first numbers for neighbouring seeds.
        random = new Random((int)SplitMix.Of((ulong)seed));
        features = [.. Enum.GetValues<Feature>().Where(_ => OneIn(2))];
        jobs = random.GetItems(Enum.GetValues<Job>(), random.Next(1, 4));
        AddWhatTheJobsNeed();
        cluster = new Scenario { Seed = seed, Workers = Has(Feature.MoreWorkers) ? random.Next(4, 7) : 3 };
    }

    private int ShardsPerCollection => Has(Feature.SeveralShards) ? 4 : 1;

    private bool Reshapes => jobs.Any(job => job is Job.Split or Job.Merge);

    private TimeSpan DownAfter => TimeSpan.FromMinutes(Has(Feature.EarlyRepairs) ? 2 : 10);

    public static Storm Draw(int seed) => new StormGenerator(seed).Draw();

    private Storm Draw()
    {
        DrawWorkers();
        DrawData();
        DrawMachines();
        DrawLoad();
        DrawJobs();
        var faults = DrawFaults();
        settings["shards_per_collection"] = ShardsPerCollection;
        var habit = Has(Feature.Scrubber)
            ? Pick(OperatorHabit.RunsScrubber, OperatorHabit.ScrubsAlways)
            : Pick(OperatorHabit.FollowsFindings, OperatorHabit.ComesLate);

        // The operator repairs only after the last step, so this one leaves the driver alone with the damage.
        if (jobs.Contains(Job.DamagedCopy) || faults.Any(fault => fault.LosesWrites))
        {
            steps.Add(new() { At = steps.Max(step => step.At) + Seconds(30, 360), Do = StepKind.Scrub });
        }

        faults = AimAtRepairIfPossible(faults);
        settings["down_after_ms"] = (long)DownAfter.TotalMilliseconds;
        return new Storm
        {
            Cluster = cluster with { Steps = [.. steps.OrderBy(step => step.At)] },
            Settings = settings.ToImmutableSortedDictionary(StringComparer.Ordinal),
            Operator = habit,
            Faults = faults,
        };
    }

    private void AddWhatTheJobsNeed()
    {
        if (Reshapes)
        {
            features.UnionWith([Feature.Counts, Feature.Scrubber]);
            features.Remove(Feature.OlderKinds);
        }

        // Two shards merge only on the same workers.
        if (jobs.Contains(Job.Merge))
        {
            features.Add(Feature.SeveralShards);
            features.Remove(Feature.MoreWorkers);
        }

        if (jobs.Contains(Job.FullDisk))
        {
            features.UnionWith([Feature.Counts, Feature.LimitedDisks]);
        }

        if (!Has(Feature.Counts))
        {
            features.Remove(Feature.LimitedDisks);
        }

        // Otherwise the clients' writes would fill the disks, which no driver can help.
        if (Has(Feature.LimitedDisks))
        {
            features.Remove(Feature.Busy);
        }
    }

    private void DrawWorkers()
    {
        var kind = Has(Feature.OlderKinds)
            ? Pick(WorkerKind.Today, WorkerKind.Today, WorkerKind.Today, WorkerKind.ForgetsIndex)
            : WorkerKind.FullSnapshots;
        cluster = cluster with
        {
            Spare = SpareCount,
            SearchOnly = Has(Feature.SearchOnly) ? 1 : 0,
            Zones = Has(Feature.Zones) ? ["a", "b", "c"] : [],
            FullSnapshots = kind != WorkerKind.Today,
            ForgetsIndex = kind == WorkerKind.ForgetsIndex,
            CanRejoin = Has(Feature.Rejoin),
            Prompt = Has(Feature.Prompt),
            Learners = Has(Feature.Learners),
            LeaderTransfer = Has(Feature.LeaderTransfer),
            Counts = Has(Feature.Counts),
            CanSplit = Reshapes,
            ReportsDiskIds = Has(Feature.DiskIds),
            LogLength = Has(Feature.LongLog) ? 10_000 : 50,
            OpenTime = Has(Feature.SlowOpens) ? Seconds(5, 45) : default,
            InstallTime = Has(Feature.SlowOpens) ? Seconds(2, 10) : default,
            CopyTime = Has(Feature.LongCopies) ? Seconds(40, 150) : Seconds(2, 15),
            LossPerMille = Has(Feature.MessageLoss) ? 10 : 0,
        };
    }

    private void DrawData()
    {
        var vectors = Pick(60, 200, 400);
        var mostTenants = 16 / ShardsPerCollection;
        cluster = cluster with
        {
            Collections = Has(Feature.ManyTenants) ? random.Next(mostTenants / 2, mostTenants + 1) : random.Next(1, 3),
            Vectors = vectors,
            FirstVectors = Has(Feature.LargeTenant) ? 3_000 / ShardsPerCollection : 0,
            RequestRate = Has(Feature.Busy) ? Pick(3, 3, 8) : 1,
        };

        // With three workers, each holds all the data.
        var largeVectors = Math.Max(cluster.FirstVectors, vectors);
        var allVectors = (largeVectors + ((cluster.Collections - 1) * vectors)) * ShardsPerCollection;
        var withLoad = allVectors + (int)StormRun.LoadTime.TotalSeconds;
        cluster = cluster with { DiskVectors = Has(Feature.LimitedDisks) ? withLoad * Pick(3, 4, 10) / 2 : 0 };
    }

    private void DrawMachines()
    {
        int[] spares = [.. Enumerable.Range(cluster.Workers + 1, SpareCount)];
        List<MachineGroup> groups = [];
        if (Has(Feature.MixedChanges))
        {
            int[] some = OneIn(2) ? spares : [.. Enumerable.Range(1, cluster.Workers + 3).Where(_ => OneIn(2))];
            var lack = Enum.GetValues<WorkerAbility>()
                .Where(each => OneIn(each == WorkerAbility.FullSnapshots ? 6 : 3));
            groups.Add(new() { Workers = [.. some], Lack = [.. lack] });
            cluster = cluster with { WithoutRejoin = cluster.CanRejoin && OneIn(3) ? [.. some] : [] };
        }

        if (Has(Feature.LimitedDisks) && OneIn(2))
        {
            groups.Add(new() { Workers = [spares[0]], DiskVectors = cluster.DiskVectors / Pick(3, 10) });
        }

        cluster = cluster with { Machines = [.. groups] };
    }

    private void DrawLoad()
    {
        if (Has(Feature.Updates))
        {
            steps.Add(new() { At = default, Do = StepKind.UpdateVectors, Value = 20 });
        }

        if (Has(Feature.Deletes))
        {
            steps.Add(new() { At = default, Do = StepKind.DeleteVectors, Value = 10 });
        }

        if (Has(Feature.SlowWorker))
        {
            steps.Add(new() { At = default, Do = StepKind.Slow, Workers = PickFirstWorker(), Value = Pick(10, 50) });
        }
    }

    private bool Has(Feature feature) => features.Contains(feature);

    private bool OneIn(int count) => random.Next(count) == 0;

    private T Pick<T>(params T[] choices) => choices[random.Next(choices.Length)];

    private string PickFirstWorker() => $"{random.Next(1, cluster.Workers + 1)}";

    private TimeSpan Seconds(int min, int max) => TimeSpan.FromSeconds(random.Next(min, max + 1));
}
