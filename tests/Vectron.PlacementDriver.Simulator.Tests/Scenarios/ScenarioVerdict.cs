using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Health;
using Vectron.PlacementDriver.Domain.Upgrades;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;
using Vectron.PlacementDriver.Simulator.Workers;

namespace Vectron.PlacementDriver.Simulator.Tests.Scenarios;

/// <summary>
/// Plays a scenario and decides whether it passed. The criteria depend on the scenario's <see cref="WorkerKind"/>. With
/// <c>full_snapshots</c> workers, the scenario must meet its end conditions. The other kinds of worker are more
/// limited, so their moves may be blocked forever. A run with such workers passes if no data is lost and the driver
/// explains why the moves are blocked.
/// </summary>
/// <param name="Report">The result of the run.</param>
/// <param name="Failures">Why the run failed; empty if it passed.</param>
/// <param name="State">The driver's final state.</param>
internal sealed record ScenarioVerdict(ScenarioReport Report, string[] Failures, PlacementSnapshot State)
{
    // Long enough for the driver to declare a worker down and to finish the resulting moves.
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(20);

    /// <summary>The exemptions that the run needed.</summary>
    public IReadOnlySet<Exemption> Exemptions { get; init; } = new HashSet<Exemption>();

    /// <summary>
    /// Whether the run failed only because some shards have no spare worker, and the driver reports that no move can
    /// start. A shard has no spare worker if every usable worker is a current or former member.
    /// </summary>
    public bool IsWaitingForSpareWorker
    {
        get
        {
            if (Report.IsPermanentFailure || Report.MissedGoals.IsEmpty || !Failures.SequenceEqual(Report.MissedGoals))
            {
                return false;
            }

            var usableWorkerIds = State.Workers.Values.Where(worker => worker is { IsServing: true, IsDraining: false }).Select(worker => worker.Id).ToArray();
            var underReplicatedShards = State.Shards.Values.Where(shard => !shard.Retiring && shard.Replicas.Count(usableWorkerIds.Contains) < shard.ReplicationFactor).ToArray();
            return underReplicatedShards.Length > 0
                && underReplicatedShards.All(shard => usableWorkerIds.All(id => shard.Replicas.Contains(id) || shard.FormerHosts.Any(former => former.WasMember && former.WorkerId == id)))
                && MovePlan.CreateForNextMoves(State).Describe(State)[0].StartsWith("No move can start now", StringComparison.Ordinal);
        }
    }

    /// <summary>Whether the run lost nothing, but ended with a move for which the driver asks for a scrub.</summary>
    public bool IsWaitingForScrub =>
        !Report.IsPermanentFailure
        && Failures.Length > 0
        && HealthReport.Of(State).Findings.Any(finding => finding.CheckName == "moves-need-scrub");

    public static ScenarioVerdict Play(
        Scenario scenario, bool hasOperator = false, int featureLevel = FeatureLevels.Newest)
    {
        var exemptions = new HashSet<Exemption>();
        var state = PlacementSnapshot.Empty;
        var mustReachEnd = scenario.Kind is WorkerKind.FullSnapshots or WorkerKind.ForgetsIndex;
        var end = mustReachEnd ? scenario.End : scenario.End with { Within = TimeLimit };
        var report = VirtualScenario.Play(
            scenario with { End = end }, (_, latestState) => state = latestState, featureLevel, prepare: Prepare);
        var failures = report.IsPermanentFailure || mustReachEnd
            ? report.MissedGoals
            : CheckLimitedWorkerRun(report, state);
        return new(report, [.. failures, .. CheckSearches(report)], state) { Exemptions = exemptions };

        void Prepare(VirtualScenario run)
        {
            if (FalseAlarmCheck.AppliesTo(scenario))
            {
                FalseAlarmCheck.Attach(run, exemptions);
            }

            if (hasOperator)
            {
                SimulatedOperator.Attach(run, exemptions);
            }
        }
    }

    // Searches may return incomplete results in three cases: the scenario has search-only workers, it erases the disk
    // of a worker that reports no disk id, or a snapshot's install begins between two heartbeats. In these cases, the
    // driver cannot know which vectors the worker lacks.
    private static IEnumerable<string> CheckSearches(ScenarioReport report) =>
        report.Searches.GetCount(RequestOutcome.Incomplete) is > 0 and var count
        && report.Scenario.SearchOnly == 0
        && report.Scenario.InstallTime == TimeSpan.Zero
        && (report.Scenario.ReportsDiskIds || report.Scenario.Steps.All(step => step.Do != StepKind.Wipe))
            ? [$"{count} searches were answered by an incomplete replica while a complete one was running"]
            : [];

    private static IEnumerable<string> CheckLimitedWorkerRun(ScenarioReport report, PlacementSnapshot state)
    {
        var isBasic = report.Scenario.Kind == WorkerKind.Specification;
        if (isBasic && report.Tally.AddedMembers + report.Tally.RemovedMembers > 0)
        {
            yield return $"{report.Tally.AddedMembers} members were added and {report.Tally.RemovedMembers} removed, although basic workers cannot confirm membership changes";
        }

        if (isBasic && state.Workers.Values.FirstOrDefault(worker => worker.Healthy && !worker.StoppedShards.IsEmpty) is { } misjudgedWorker)
        {
            yield return $"the driver believes that worker {misjudgedWorker.Id} does not run {misjudgedWorker.StoppedShards.Length} of its shards";
        }

        if (report.MissedGoals.IsEmpty)
        {
            yield break;
        }

        var planMessages = MovePlan.CreateForNextMoves(state).Describe(state);
        if (!NeedsMoves(report.Scenario))
        {
            yield return $"the scenario needs no moves, but it still missed its goals: {string.Join("; ", report.MissedGoals)}";
        }
        else if (!planMessages.Any(message => message.Contains(isBasic ? "cannot be verified" : "might be empty", StringComparison.Ordinal)))
        {
            yield return $"{string.Join("; ", report.MissedGoals)}, and the driver does not explain why. It reports: {string.Join(' ', planMessages)}";
        }
    }

    // Creating a collection can also require moves: if a worker is down at that time, the placement ends up uneven.
    private static bool NeedsMoves(Scenario scenario) => scenario.End.Moves != 0 && scenario.Steps.Any(step =>
        step.Do is StepKind.Kill or StepKind.Drain or StepKind.Remove or StepKind.Start or StepKind.Create or StepKind.SetFactor
        || (step.Do == StepKind.Wipe && scenario.ReportsDiskIds));
}
