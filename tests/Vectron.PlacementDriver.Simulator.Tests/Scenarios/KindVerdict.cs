using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>
/// Plays a scenario with one kind of worker and evaluates the result. With <c>full_snapshots</c> workers, the scenario
/// must meet its end conditions. With the other kinds, moves may be blocked forever. Such a run passes if no data is
/// lost and the driver explains why the moves are blocked.
/// </summary>
/// <param name="Report">The result of the run.</param>
/// <param name="Failures">Why the run failed; empty if it passed.</param>
/// <param name="State">The driver's last state.</param>
internal sealed record KindVerdict(ScenarioReport Report, string[] Failures, PlacementSnapshot State)
{
    // Longer than the down time and the moves that follow it.
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(20);

    /// <summary>
    /// Whether the run failed only for lack of a spare worker, and the driver reports that. A shard has no spare worker
    /// if every usable worker is a current or former member.
    /// </summary>
    public bool WaitsForASpareWorker
    {
        get
        {
            if (Report.Broke || Report.Missed.IsEmpty || !Failures.SequenceEqual(Report.Missed))
            {
                return false;
            }

            var usable = State.Workers.Values.Where(worker => worker is { IsServing: true, IsDraining: false }).Select(worker => worker.Id).ToArray();
            var underReplicated = State.Shards.Values.Where(shard => !shard.Retiring && shard.Replicas.Count(usable.Contains) < shard.ReplicationFactor).ToArray();
            return underReplicated.Length > 0
                && underReplicated.All(shard => usable.All(id => shard.Replicas.Contains(id) || shard.FormerHosts.Any(former => former.WasMember && former.WorkerId == id)))
                && MovePlan.Next(State).Describe(State)[0].StartsWith("No move can start now", StringComparison.Ordinal);
        }
    }

    public static KindVerdict Play(Scenario scenario)
    {
        var state = PlacementSnapshot.Empty;
        var end = scenario.Kind == WorkerKind.FullSnapshots ? scenario.End : scenario.End with { Within = TimeLimit };
        var report = VirtualScenario.Play(scenario with { End = end }, (_, newest) => state = newest);
        var failures = report.Broke || scenario.Kind == WorkerKind.FullSnapshots ? report.Missed : Check(report, state);
        return new(report, [.. failures, .. CheckSearches(report)], state);
    }

    // Incomplete searches are allowed if there are search-only workers or unreported wipes, because the driver cannot
    // know which vectors those workers lack.
    private static IEnumerable<string> CheckSearches(ScenarioReport report) =>
        report.Searches.Of(RequestOutcome.Incomplete) is > 0 and var count
        && report.Scenario.SearchOnly == 0
        && (report.Scenario.ReportsDiskIds || report.Scenario.Steps.All(step => step.Do != StepKind.Wipe))
            ? [$"{count} searches were answered by an incomplete replica while a complete one was running"]
            : [];

    private static IEnumerable<string> Check(ScenarioReport report, PlacementSnapshot state)
    {
        var isBasic = report.Scenario.Kind == WorkerKind.Specification;
        if (isBasic && report.Tally.Added + report.Tally.Removed > 0)
        {
            yield return $"{report.Tally.Added} members were added and {report.Tally.Removed} removed, which these workers cannot confirm";
        }

        if (isBasic && state.Workers.Values.FirstOrDefault(worker => worker.Healthy && !worker.StoppedShards.IsEmpty) is { } mistaken)
        {
            yield return $"the driver believes that worker {mistaken.Id} does not run {mistaken.StoppedShards.Length} of its shards";
        }

        if (report.Missed.IsEmpty)
        {
            yield break;
        }

        var sentences = MovePlan.Next(state).Describe(state);
        if (!NeedsMoves(report.Scenario))
        {
            yield return $"nothing had to move, but {string.Join("; ", report.Missed)}";
        }
        else if (!sentences.Any(sentence => sentence.Contains(isBasic ? "cannot be verified" : "might be empty", StringComparison.Ordinal)))
        {
            yield return $"{string.Join("; ", report.Missed)}, and the driver only says: {string.Join(' ', sentences)}";
        }
    }

    // Creating a collection counts too: if a worker is down at that time, the placement ends up uneven.
    private static bool NeedsMoves(Scenario scenario) => scenario.End.Moves != 0 && scenario.Steps.Any(step =>
        step.Do is StepKind.Kill or StepKind.Drain or StepKind.Remove or StepKind.Start or StepKind.Create
        || (step.Do == StepKind.Wipe && scenario.ReportsDiskIds));
}
