using System.Diagnostics;
using Vectron.PlacementDriver.Benchmarks.Results;
using Vectron.PlacementDriver.Benchmarks.States;
using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.Planning.Warnings;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers.Lifecycle;
using Vectron.PlacementDriver.Testing.States;

namespace Vectron.PlacementDriver.Benchmarks.Scenarios;

/// <summary>Measures the leader's planner in a large cluster.</summary>
internal sealed class PlanningScenario() : Scenario("plan", "planning for 10,000 workers and 100,000 shards")
{
    private const int WorkerCount = 10_000;
    private const double MaxMilliseconds = 200;

    // Enough calls for the JIT compiler to optimize the planner.
    private const int WarmUpCalls = 30;

    /// <inheritdoc/>
    public override Task RunAsync(ScenarioRun run)
    {
        var states = new PlanningStates(WorkerCount, run.ReportProgress);
        Figure[] figures =
        [
            Measure(run, "nothing has to move", states.Balanced, state => MovePlanner.Plan(state)),
            Measure(run, "300,000 replicas with reported loads", states.BalancedWithLoads, state => MovePlanner.Plan(state)),
            Measure(run, "100 dead workers", states.HundredWorkersDead, MovePlanner.PlanAll),
            Measure(run, "100 draining workers", states.HundredWorkersDraining, MovePlanner.PlanAll),
            Measure(run, "100 new workers", states.HundredWorkersAdded, MovePlanner.PlanAll),
            Measure(run, "a new zone", states.ZoneAdded, state => MovePlanner.Plan(state)),
            Measure(run, "a new zone with one worker", states.SingleWorkerZoneAdded, state => MovePlanner.Plan(state)),
            Measure(run, "full disks and no eligible target", states.DisksFull, state => MovePlanner.Plan(state)),
            Measure(run, "new replicas might be empty", states.ZoneAddedWithoutTrustedReplicas, state => MovePlanner.Plan(state)),
            Measure(run, "`plan` command", states.Balanced, state => MovePlan.CreateForNextMoves(state).Describe(state)),
            Measure(run, "`plan` command, 100 dead workers", states.HundredWorkersDead, state => MovePlan.CreateForNextMoves(state).Describe(state)),
            Measure(run, "`plan` command, a new zone", states.ZoneAdded, state => MovePlan.CreateForNextMoves(state).Describe(state)),
            Measure(run, "health report", states.HundredWorkersDead, HealthReport.Of),
        ];
        var slowest = figures.MaxBy(figure => figure.Value)!;
        _ = Measure(run, "warnings for a drain (no time limit)", states.HundredWorkersDraining, state => ChangeWarnings.Of(new DrainWorker(1), states.Balanced, state));
        run.Record(slowest with { Name = $"{Description}, slowest case ({slowest.Name})" });
        return Task.CompletedTask;
    }

    private static Figure Measure<T>(ScenarioRun run, string name, PlacementSnapshot state, Func<PlacementSnapshot, T> plan)
    {
        for (var i = 0; i < WarmUpCalls; i++)
        {
            run.Cancellation.ThrowIfCancellationRequested();
            _ = plan(state);
        }

        var durationsMs = new List<double>();
        for (var round = 0; round < run.Rounds; round++)
        {
            var stopwatch = Stopwatch.StartNew();
            _ = plan(state);
            durationsMs.Add(stopwatch.Elapsed.TotalMilliseconds);
        }

        run.ReportProgress(FormattableString.Invariant($"{name}: {Figure.GetQuantile(durationsMs):F1} ms"));
        return new Figure(name, durationsMs, "ms") { AtMost = MaxMilliseconds };
    }
}
