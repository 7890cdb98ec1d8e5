using System.Collections.Immutable;
using BenchmarkDotNet.Attributes;
using Vectron.PlacementDriver.Benchmarks.States;
using Vectron.PlacementDriver.Domain.Moves;
using Vectron.PlacementDriver.Domain.Scheduling;

namespace Vectron.PlacementDriver.Benchmarks.Micro;

/// <summary>
/// Measures planning for 10,000 workers and 100,000 shards: the moves that may start now, which the leader plans every second,
/// and all moves that are needed to reach the final placement.
/// </summary>
public class PlanBenchmarks
{
    private const int Workers = 10_000;

    private PlannedStates states = null!;

    /// <summary>Builds the states.</summary>
    [GlobalSetup]
    public void Grow() => states = new PlannedStates(Workers);

    /// <summary>Nothing has to move. The leader runs this check every second.</summary>
    [Benchmark]
    public ImmutableArray<MoveStart> Balanced() => MovePlanner.Plan(states.Balanced);

    /// <summary>Nothing has to move, and workers report loads. The leader runs this check every ten seconds.</summary>
    [Benchmark]
    public ImmutableArray<MoveStart> Weighed() => MovePlanner.Plan(states.Weighed);

    /// <summary>Plans the moves that may start now when some shards are heavy.</summary>
    [Benchmark]
    public ImmutableArray<MoveStart> HundredHeavy() => MovePlanner.Plan(states.HundredHeavy);

    /// <summary>Plans the moves that may start now after one worker has died.</summary>
    [Benchmark]
    public ImmutableArray<MoveStart> OneDead() => MovePlanner.Plan(states.OneDead);

    /// <summary>Plans all moves after one worker has died.</summary>
    [Benchmark]
    public ImmutableArray<MoveStart> OneDeadWhole() => MovePlanner.PlanAll(states.OneDead);

    /// <summary>Plans all moves after 100 workers with 3,000 replicas have died.</summary>
    [Benchmark]
    public ImmutableArray<MoveStart> HundredDeadWhole() => MovePlanner.PlanAll(states.HundredDead);

    /// <summary>Plans all moves to drain 100 workers with 3,000 replicas.</summary>
    [Benchmark]
    public ImmutableArray<MoveStart> HundredDrainingWhole() => MovePlanner.PlanAll(states.HundredDraining);

    /// <summary>Plans the moves that may start now to give 100 new workers their 2,970 replicas.</summary>
    [Benchmark]
    public ImmutableArray<MoveStart> HundredNew() => MovePlanner.Plan(states.HundredNew);

    /// <summary>Plans all moves to give 100 new workers their 2,970 replicas.</summary>
    [Benchmark]
    public ImmutableArray<MoveStart> HundredNewWhole() => MovePlanner.PlanAll(states.HundredNew);
}
