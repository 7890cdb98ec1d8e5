using System.Collections.Immutable;
using BenchmarkDotNet.Attributes;
using Vectron.PlacementDriver.Benchmarks.States;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.Testing.States;

namespace Vectron.PlacementDriver.Benchmarks.Micro;

/// <summary>
/// Measures move planning for 10,000 workers and 100,000 shards. <c>Plan</c>, which the leader runs every second, finds
/// the moves that may start now. <c>PlanAll</c> finds all moves that are needed to reach the final placement.
/// </summary>
public class PlanBenchmarks
{
    private const int Workers = 10_000;

    private PlanningStates states = null!;

    /// <summary>Builds the states.</summary>
    [GlobalSetup]
    public void BuildStates() => states = new PlanningStates(Workers);

    /// <summary>Nothing has to move. The leader runs this check every second.</summary>
    [Benchmark]
    public ImmutableArray<MoveStart> PlanWhenBalanced() => MovePlanner.Plan(states.Balanced);

    /// <summary>Nothing has to move, and workers report loads. The leader runs this check every ten seconds.</summary>
    [Benchmark]
    public ImmutableArray<MoveStart> PlanWhenBalancedByLoad() => MovePlanner.Plan(states.BalancedWithLoads);

    /// <summary>Plans the moves that may start now when some shards are heavy.</summary>
    [Benchmark]
    public ImmutableArray<MoveStart> PlanWithHeavyShards() => MovePlanner.Plan(states.EveryHundredthShardHeavy);

    /// <summary>Plans the moves that may start now after one worker has died.</summary>
    [Benchmark]
    public ImmutableArray<MoveStart> PlanWithOneDeadWorker() => MovePlanner.Plan(states.OneWorkerDead);

    /// <summary>Plans all moves after one worker has died.</summary>
    [Benchmark]
    public ImmutableArray<MoveStart> PlanAllWithOneDeadWorker() => MovePlanner.PlanAll(states.OneWorkerDead);

    /// <summary>Plans all moves after 100 workers have died. Together they held 3,000 replicas.</summary>
    [Benchmark]
    public ImmutableArray<MoveStart> PlanAllWith100DeadWorkers() => MovePlanner.PlanAll(states.HundredWorkersDead);

    /// <summary>Plans all moves to drain 100 workers. Together they hold 3,000 replicas.</summary>
    [Benchmark]
    public ImmutableArray<MoveStart> PlanAllWith100DrainingWorkers() => MovePlanner.PlanAll(states.HundredWorkersDraining);

    /// <summary>Plans the moves that may start now to give 100 new workers their 2,970 replicas.</summary>
    [Benchmark]
    public ImmutableArray<MoveStart> PlanWith100NewWorkers() => MovePlanner.Plan(states.HundredWorkersAdded);

    /// <summary>Plans all moves to give 100 new workers their 2,970 replicas.</summary>
    [Benchmark]
    public ImmutableArray<MoveStart> PlanAllWith100NewWorkers() => MovePlanner.PlanAll(states.HundredWorkersAdded);
}
