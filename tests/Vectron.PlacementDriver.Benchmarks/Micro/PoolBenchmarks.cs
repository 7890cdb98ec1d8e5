using System.Collections.Immutable;
using BenchmarkDotNet.Attributes;
using Vectron.PlacementDriver.Benchmarks.States;
using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Collections;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Placement;
using Vectron.PlacementDriver.StateMachine.Pools;
using Vectron.PlacementDriver.StateMachine.Settings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;
using Vectron.PlacementDriver.Testing.States;

namespace Vectron.PlacementDriver.Benchmarks.Micro;

/// <summary>Measures planning for 10,000 tenants on 600 workers, without pools and in 100 of them.</summary>
public class PoolBenchmarks
{
    private const int Workers = 600;
    private const int Tenants = 10_000;
    private const long NowUnixMs = 1_800_000_000_000;

    private PlacementSnapshot state = null!;
    private PlacementSnapshot oneWorkerDead = null!;

    /// <summary>The number of pools, with the default one.</summary>
    [Params(1, 100)]
    public int Pools { get; set; }

    /// <summary>Builds the states by real commands.</summary>
    [GlobalSetup]
    public void BuildStates()
    {
        state = PlacementSnapshot.Empty with
        {
            FeatureLevel = FeatureLevels.Newest,
            Settings = ClusterSettings.Default with { TrustReplicas = 1, MaxCollections = Tenants },
        };
        for (var id = 1UL; id <= Workers; id++)
        {
            Apply(SyntheticState.CreateRegistration(id));
            Apply(new SetWorkerPool(GetPool((int)id), [$"{id}"], Forced: true));
            Apply(CreateHeartbeat(state.Workers[id]));
        }

        for (var number = 0; number < Tenants; number++)
        {
            var rules = CollectionPlacement.Default with { Pool = GetPool(number) };
            Apply(new CreateCollection($"tenant-{number}", 128, Distance.Cosine)
            {
                Options = new(Shards: 1, ReplicationFactor: 3, rules, DeleteProtected: false, Forced: false),
            });
        }

        foreach (var worker in state.Workers.Values)
        {
            Apply(CreateHeartbeat(worker));
        }

        oneWorkerDead = MovePlan.CreateHypotheticalState(state, [], [7]);
    }

    /// <summary>Nothing has to move. The leader runs this check every second.</summary>
    [Benchmark]
    public ImmutableArray<MoveStart> PlanWhenBalanced() => MovePlanner.Plan(state, LoadMap.None);

    /// <summary>The same with the workers' loads, which the leader does every ten seconds.</summary>
    [Benchmark]
    public ImmutableArray<MoveStart> PlanWhenBalancedByLoad() => MovePlanner.Plan(state);

    /// <summary>Plans all moves after one worker has died.</summary>
    [Benchmark]
    public ImmutableArray<MoveStart> PlanAllWithOneDeadWorker() => MovePlanner.PlanAll(oneWorkerDead);

    private string GetPool(int number) => number % Pools == 0 ? PoolName.Default : $"pool-{number % Pools}";

    private RecordHeartbeat CreateHeartbeat(Worker worker) => new(
        worker.Id,
        WorkerLoad.None,
        worker.ShardIds,
        [.. worker.ShardIds.Select(id => new ShardLeaderReport(id, state.Shards[id].Replicas[0]))],
        [],
        [.. worker.ShardIds.Select(id => new ShardProgressReport(id, 1_000, 1))])
    {
        ShardLoads = [.. worker.ShardIds.Select(id => new ShardLoad(id, 1_000_000, 1_000))],
    };

    private void Apply(Command command)
    {
        (var outcome, state, _) = CommandTrial.Run(command, state, NowUnixMs);
        if (!outcome.IsAccepted)
        {
            throw new InvalidOperationException(outcome.Message);
        }
    }
}
