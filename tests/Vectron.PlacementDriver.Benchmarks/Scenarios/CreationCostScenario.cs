using System.Runtime;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.StateMachine;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.Testing;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>
/// Measures what the state machine spends on a creation once a cluster is large. It also prints the state's hash, so
/// that two builds can be shown to decide the same.
/// </summary>
internal sealed class CreationCostScenario() : Scenario("creation-cost", "creating collections in a full cluster")
{
    private const int CreationsPerRound = 200;
    private const long NowUnixMs = 1_700_000_000_000;

    /// <inheritdoc/>
    public override Task RunAsync(ScenarioRun run)
    {
        Measure(run, "100,000 shards on 1,000 workers", workerCount: 1_000, shardsEach: 16, collectionCount: 6_250);
        Measure(run, "2,000 replicas on each of 12 workers", workerCount: 12, shardsEach: 4, collectionCount: 2_000);
        return Task.CompletedTask;
    }

    private static void Measure(ScenarioRun run, string name, int workerCount, int shardsEach, int collectionCount)
    {
        var machine = new PlacementStateMachine();
        machine.Restore(PlacementSnapshot.Empty with
        {
            FeatureLevel = FeatureLevels.Newest,
            Settings = new ClusterSettings { ShardsPerCollection = shardsEach, MaxShards = 1_000_000 },
        });
        for (var id = 1UL; id <= (ulong)workerCount; id++)
        {
            Apply(machine, BusyFleet.CreateRegistration(id));
            Apply(machine, BusyFleet.CreateHeartbeat(machine.Current, id));
        }

        Create(machine, Math.Max(0, collectionCount - (run.Rounds * CreationsPerRound)));
        var (times, sizes) = (new List<double>(), new List<double>());
        for (var round = 0; round < run.Rounds; round++)
        {
            run.Cancellation.ThrowIfCancellationRequested();
            var (processorTime, bytes) = (GetProcessorTime(), GC.GetTotalAllocatedBytes());
            Create(machine, CreationsPerRound);
            times.Add((GetProcessorTime() - processorTime).TotalMilliseconds / CreationsPerRound);
            sizes.Add((GC.GetTotalAllocatedBytes() - bytes) / 1e3 / CreationsPerRound);
        }

        run.Record(new Figure($"processor time of a creation, {name}", times, "ms"));
        run.Record(new Figure($"its allocations, {name}", sizes, "KB"));
        run.ReportProgress($"{name}: the state's hash is {SnapshotCodec.ComputeHash(machine.Current)}");
    }

    private static TimeSpan GetProcessorTime() => Environment.CpuUsage.TotalTime - JitInfo.GetCompilationTime();

    private static void Create(PlacementStateMachine machine, int count)
    {
        for (var i = 0; i < count; i++)
        {
            var name = FormattableString.Invariant($"tenant-{machine.Current.Collections.Count}");
            Apply(machine, new CreateCollection(name, 128, Distance.Cosine));
        }
    }

    private static void Apply(PlacementStateMachine machine, Command command)
    {
        var entry = new CommandBatch(NowUnixMs, [new Proposal(Guid.Empty, command)]);
        if (machine.Apply(entry, machine.Current.AppliedIndex + 1) is [{ IsAccepted: false } refusal])
        {
            throw new InvalidOperationException(refusal.Message);
        }
    }
}
