using Vectron.PlacementDriver.Planning.Answers;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Simulator.Scenarios;
using Vectron.PlacementDriver.Simulator.Tests.VirtualTime;
using Vectron.PlacementDriver.Simulator.Workers;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Upgrades;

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

    /// <inheritdoc cref="VirtualScenario.Reached"/>
    public IReadOnlySet<string> Reached { get; init; } = new HashSet<string>();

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
        Scenario scenario,
        bool hasOperator = false,
        int featureLevel = FeatureLevels.Newest,
        Action<VirtualScenario>? prepare = null)
    {
        var mustReachEnd = scenario.Kind is WorkerKind.FullSnapshots or WorkerKind.ForgetsIndex;
        var end = mustReachEnd ? scenario.End : scenario.End with { Within = TimeLimit };
        VirtualScenario run = null!;
        var report = VirtualScenario.Play(scenario with { End = end }, featureLevel: featureLevel, prepare: Prepare);
        var failures = report.IsPermanentFailure || mustReachEnd
            ? report.MissedGoals
            : CheckLimitedWorkerRun(report, run.Driver.Current);
        return Create(run, report, failures, FindExemptionForSearches(scenario));

        void Prepare(VirtualScenario newRun)
        {
            run = newRun;
            prepare?.Invoke(run);
            if (FalseAlarmCheck.AppliesTo(scenario))
            {
                FalseAlarmCheck.Attach(run);
            }

            if (hasOperator)
            {
                SimulatedOperator.Attach(run, OperatorHabit.FollowsFindings);
            }
        }
    }

    /// <summary>Plays a scenario that damages copies. In the end, the operator must have repaired them all.</summary>
    public static ScenarioVerdict PlayWithRepairs(
        Scenario scenario, OperatorHabit habit, Func<VirtualScenario, SecondFailure>? createFailure = null)
    {
        VirtualScenario run = null!;
        var report = VirtualScenario.Play(scenario, prepare: newRun =>
        {
            run = newRun;
            WrongReadCheck.Attach(run);
            SimulatedOperator.Attach(run, habit);
            var invariants = new RepairInvariants(run, doesOperatorWait: habit == OperatorHabit.ScrubsAlwaysAndWaits);
            if (createFailure is not null)
            {
                invariants.InStage += createFailure(run).Observe;
            }
        });
        var failures = report.MissedGoals.IsEmpty ? FindWrongCopies(run) : report.MissedGoals;
        return Create(run, report, failures, Exemption.SearchOfDamagedCopy);
    }

    /// <summary>Adds a failure unless a condition holds.</summary>
    public ScenarioVerdict Require(bool holds, string failure) =>
        holds ? this : this with { Failures = [.. Failures, failure] };

    private static ScenarioVerdict Create(
        VirtualScenario run, ScenarioReport report, IEnumerable<string> failures, Exemption? exemptionForSearches)
    {
        if (run.Cluster.Inspector.Cluster.WasForgottenStateRefused)
        {
            run.Exemptions.Add(Exemption.ForgottenWorker);
        }

        if (report.Searches.GetCount(RequestOutcome.Installing) > 0)
        {
            run.Exemptions.Add(Exemption.SearchDuringInstall);
        }

        string[] allFailures = [.. failures, .. CheckSearches(run, report, exemptionForSearches)];
        return new(report, allFailures, run.Driver.Current) { Exemptions = run.Exemptions, Reached = run.Reached };
    }

    private static string[] CheckSearches(VirtualScenario run, ScenarioReport report, Exemption? exemption)
    {
        var count = report.Searches.GetCount(RequestOutcome.Incomplete);
        if (count == 0)
        {
            return [];
        }

        if (exemption is null)
        {
            return [$"{count} searches were answered by an incomplete replica while a complete one was running"];
        }

        run.Exemptions.Add(exemption.Value);
        return [];
    }

    // In these cases, the driver cannot know which vectors a worker lacks.
    private static Exemption? FindExemptionForSearches(Scenario scenario)
    {
        if (scenario.SearchOnly > 0)
        {
            return Exemption.SearchWithSearchOnlyWorkers;
        }

        if (scenario.Steps.Any(step => step.Do == StepKind.LoseWrites))
        {
            return Exemption.SearchOfDamagedCopy;
        }

        var hasUnreportedWipe = !scenario.ReportsDiskIds && scenario.Steps.Any(step => step.Do == StepKind.Wipe);
        return hasUnreportedWipe ? Exemption.SearchAfterUnreportedWipe : null;
    }

    private static IEnumerable<string> FindWrongCopies(VirtualScenario run) =>
        from shard in run.Driver.Current.Shards.Values
        where !shard.Retiring
        from workerId in shard.Replicas
        where !run.GetTruth(shard.Id).IsRight(workerId)
        select $"shard {shard.Id} is still wrong on worker {workerId}, and nothing asks for a repair";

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
