using System.Diagnostics;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Benchmarks.States;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Scheduling;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>P10: what the leader's planner takes, beside the state machine, in a large cluster.</summary>
internal sealed class Planning() : Scenario("plan", "P10", "planning for 10,000 workers and 100,000 shards")
{
    private const int Workers = 10_000;
    private const double MaxMilliseconds = 200;

    // The compiler has optimized the planner by then.
    private const int WarmUps = 30;

    /// <inheritdoc/>
    public override Task RunAsync(ScenarioRun run)
    {
        var states = new PlannedStates(Workers, run.Say);
        Measure(run, "ms while nothing has to move", states.Balanced, state => MovePlanner.Plan(state));
        Measure(run, "ms with the loads of 300,000 replicas", states.Weighed, state => MovePlanner.Plan(state));
        Measure(run, "ms for all moves after 100 deaths", states.HundredDead, MovePlanner.PlanWhole);
        Measure(run, "ms for all moves of 100 draining", states.HundredDraining, MovePlanner.PlanWhole);
        Measure(run, "ms for all moves to 100 new", states.HundredNew, MovePlanner.PlanWhole);
        Measure(run, "ms to spread over a new zone", states.ZoneAdded, state => MovePlanner.Plan(state));
        Measure(run, "ms while new replicas might be empty", states.ZoneAddedWithoutProof, state => MovePlanner.Plan(state));
        Measure(run, "ms for the answer to plan", states.Balanced, state => MovePlan.Next(state).Describe(state));
        Measure(run, "ms for the answer to plan after 100 deaths", states.HundredDead, state => MovePlan.Next(state).Describe(state));
        Measure(run, "ms for the answer to plan with a new zone", states.ZoneAdded, state => MovePlan.Next(state).Describe(state));
        Measure(run, "ms for the health report", states.HundredDead, HealthReport.Of);
        return Task.CompletedTask;
    }

    private static void Measure<T>(ScenarioRun run, string name, PlacementSnapshot state, Func<PlacementSnapshot, T> plan)
    {
        run.Say(name);
        for (var i = 0; i < WarmUps; i++)
        {
            run.Cancellation.ThrowIfCancellationRequested();
            _ = plan(state);
        }

        var took = new List<double>();
        for (var round = 0; round < run.Rounds; round++)
        {
            var watch = Stopwatch.StartNew();
            _ = plan(state);
            took.Add(watch.Elapsed.TotalMilliseconds);
        }

        run.Keep(new Figure(name, took) { AtMost = MaxMilliseconds });
    }
}
