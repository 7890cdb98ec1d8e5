using System.Diagnostics;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Benchmarks.States;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Workers.Lifecycle;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Measures the leader's planner in a large cluster.</summary>
internal sealed class Planning() : Scenario("plan", "planning for 10,000 workers and 100,000 shards")
{
    private const int Workers = 10_000;
    private const double MaxMilliseconds = 200;

    // Enough calls for the JIT compiler to optimize the planner.
    private const int WarmUps = 30;

    /// <inheritdoc/>
    public override Task RunAsync(ScenarioRun run)
    {
        var states = new PlannedStates(Workers, run.Say);
        Figure[] cases =
        [
            Measure(run, "nothing has to move", states.Balanced, state => MovePlanner.Plan(state)),
            Measure(run, "loads of 300,000 replicas", states.Weighed, state => MovePlanner.Plan(state)),
            Measure(run, "100 dead workers", states.HundredDead, MovePlanner.PlanAll),
            Measure(run, "100 draining workers", states.HundredDraining, MovePlanner.PlanAll),
            Measure(run, "100 new workers", states.HundredNew, MovePlanner.PlanAll),
            Measure(run, "a new zone", states.ZoneAdded, state => MovePlanner.Plan(state)),
            Measure(run, "a new zone with one worker", states.TinyZoneAdded, state => MovePlanner.Plan(state)),
            Measure(run, "full disks without a target", states.DisksFull, state => MovePlanner.Plan(state)),
            Measure(run, "new replicas might be empty", states.ZoneAddedWithoutProof, state => MovePlanner.Plan(state)),
            Measure(run, "`plan` command", states.Balanced, state => MovePlan.Next(state).Describe(state)),
            Measure(run, "`plan` command, 100 dead workers", states.HundredDead, state => MovePlan.Next(state).Describe(state)),
            Measure(run, "`plan` command, a new zone", states.ZoneAdded, state => MovePlan.Next(state).Describe(state)),
            Measure(run, "health report", states.HundredDead, HealthReport.Of),
        ];
        var slowest = cases.MaxBy(figure => figure.Value)!;
        _ = Measure(run, "warnings for a drain (no goal)", states.HundredDraining, state => ChangeWarnings.Of(new DrainWorker(1), states.Balanced, state));
        run.Keep(slowest with { Name = $"{Description}, slowest case ({slowest.Name})" });
        return Task.CompletedTask;
    }

    private static Figure Measure<T>(ScenarioRun run, string name, PlacementSnapshot state, Func<PlacementSnapshot, T> plan)
    {
        for (var i = 0; i < WarmUps; i++)
        {
            run.Cancellation.ThrowIfCancellationRequested();
            _ = plan(state);
        }

        var durationsMs = new List<double>();
        for (var round = 0; round < run.Rounds; round++)
        {
            var watch = Stopwatch.StartNew();
            _ = plan(state);
            durationsMs.Add(watch.Elapsed.TotalMilliseconds);
        }

        run.Say(FormattableString.Invariant($"{name}: {Figure.Quantile(durationsMs):F1} ms"));
        return new Figure(name, durationsMs, "ms") { AtMost = MaxMilliseconds };
    }
}
