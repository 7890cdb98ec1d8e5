using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Domain.Workers;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>
/// Turns violations into findings. A finding's outlook says what the driver will do about the problem. The outlook
/// is computed by the checker's own planning code, so it always matches the real plan.
/// </summary>
/// <remarks>
/// An outlook gives the progress first ("2 moves are in progress."), and then the obstacles, which say why other moves
/// cannot start ("Shard 7 is waiting. No eligible worker: ..."). A finding also keeps the obstacles separately.
/// </remarks>
/// <param name="planning">A scratch plan that ignores the move limits and is never executed.</param>
internal sealed class FindingBuilder(MovePlanning planning)
{
    private const int MaxFindingsPerChecker = 20;
    private const int MaxListedIds = 100;

    // Planning a move for one shard may run the deciders on every worker, so an outlook covers only this many shards.
    // Later outlooks cover the remaining shards, once the first ones have moved.
    private const int MaxShardsToPlan = 32;

    public IEnumerable<Finding> BuildForCluster(ClusterChecker checker)
    {
        Violation[] violations = [.. checker.Check(planning.Health)];
        var findings = violations.Take(MaxFindingsPerChecker).Select(violation => ToFinding(checker, violation));
        if (violations.Length <= MaxFindingsPerChecker)
        {
            return findings;
        }

        var omitted = violations[MaxFindingsPerChecker..];
        return findings.Append(SummarizeOmitted(checker, omitted, noun: "item"));
    }

    public IEnumerable<Finding> BuildForWorkers(WorkerChecker checker, IEnumerable<Worker> workers)
    {
        var worstFirst = FindViolations(checker, workers).OrderByDescending(item => item.Violation.Severity).ToArray();
        foreach (var (worker, violation) in worstFirst.Take(MaxFindingsPerChecker))
        {
            yield return ToWorkerFinding(checker, worker, violation);
        }

        if (worstFirst.Length > MaxFindingsPerChecker)
        {
            var omitted = worstFirst[MaxFindingsPerChecker..];
            var summary = SummarizeOmitted(checker, [.. omitted.Select(item => item.Violation)], noun: "worker");
            var workerIds = omitted.Select(item => item.Worker.Id).Order().Take(MaxListedIds);
            yield return summary with { WorkerIds = [.. workerIds] };
        }
    }

    /// <summary>Builds one finding for all shards that violate the checker's rule, if there are any.</summary>
    public IEnumerable<Finding> BuildForShards(ShardChecker checker, List<ulong> sortedShardIds)
    {
        if (sortedShardIds.Count == 0)
        {
            yield break;
        }

        var outlook = new MoveOutlook(Text: "", Obstacles: "");
        if (checker.FixedBy is { } kind)
        {
            var movingCount = planning.Snapshot.MovingShards.Count(id => sortedShardIds.BinarySearch(id) >= 0);
            var shards = sortedShardIds.Select(id => planning.Snapshot.Shards[id]);
            var fixes = PlanFixes(shards, shard => checker.PlanFix(planning, shard));
            outlook = DescribeOutlook(kind, movingCount, fixes);
        }

        var violation = checker.Summarize(planning.Health, sortedShardIds);
        yield return ToFinding(checker, violation) with
        {
            Count = sortedShardIds.Count,
            ShardIds = [.. sortedShardIds.Take(MaxListedIds)],
            Outlook = outlook.Text,
            Obstacles = outlook.Obstacles,
        };
    }

    private static Finding ToFinding(Checker checker, Violation violation)
    {
        var isError = violation.Severity == Severity.Error;
        var degradesCluster = isError || checker.DegradesCluster || violation.DegradesCluster;
        return new Finding(
            checker.Name,
            violation.Severity,
            degradesCluster,
            Count: 1,
            ShardIds: [],
            WorkerIds: [],
            violation.Problem,
            violation.Outlook,
            violation.Advice)
        {
            // Without planned moves, the violation's whole outlook counts as an obstacle.
            Obstacles = violation.Outlook,
        };
    }

    private static Finding SummarizeOmitted(Checker checker, Violation[] omitted, string noun)
    {
        var summary = new Violation(
            Severity: omitted.Max(violation => violation.Severity),
            Problem: $"the check {checker.Name} also fails for {Plural.Of(omitted.Length, "more " + noun)}",
            Advice: "fix the ones above, then check again",
            DegradesCluster: omitted.Any(violation => violation.DegradesCluster));
        return ToFinding(checker, summary) with { Count = omitted.Length };
    }

    private IEnumerable<(Worker Worker, Violation Violation)> FindViolations(
        WorkerChecker checker, IEnumerable<Worker> workers)
    {
        foreach (var worker in workers)
        {
            if (checker.Check(planning.Health, worker) is { } violation)
            {
                yield return (worker, violation);
            }
        }
    }

    private Finding ToWorkerFinding(WorkerChecker checker, Worker worker, Violation violation)
    {
        var finding = ToFinding(checker, violation) with { WorkerIds = [worker.Id] };
        if (checker.FixedBy is not { } kind)
        {
            return finding;
        }

        var leavingCount = worker.MovingShards.Count(id => planning.Snapshot.Shards[id].Move?.SourceId == worker.Id);
        var shards = checker.FindShardsToMove(planning, worker);
        var fixes = PlanFixes(shards, shard => checker.PlanFix(planning, worker, shard));
        var outlook = DescribeOutlook(kind, leavingCount, fixes);
        return finding with { Outlook = outlook.Text, Obstacles = outlook.Obstacles };
    }

    // planFix adds a shard's move to the scratch plan, or returns why the shard has to wait.
    private static PlannedFixes PlanFixes(IEnumerable<Shard> shards, Func<Shard, Wait?> planFix)
    {
        var waits = new List<Wait>();
        var hasMove = false;
        foreach (var shard in shards.Where(shard => !shard.IsMoving).Take(MaxShardsToPlan))
        {
            if (planFix(shard) is { } wait)
            {
                waits.Add(wait);
            }
            else
            {
                hasMove = true;
            }
        }

        return new PlannedFixes(hasMove, waits);
    }

    private MoveOutlook DescribeOutlook(SchedulingKind kind, int movingCount, PlannedFixes fixes)
    {
        var progress = new List<string>();
        var obstacles = new List<string>();
        if (movingCount > 0)
        {
            var verb = movingCount == 1 ? "is" : "are";
            progress.Add($"{Plural.Of(movingCount, "move")} {verb} in progress.");
        }

        if (fixes.HasMove)
        {
            if (WaitExplainer.DescribeFreezeOrPause(planning.Snapshot, kind) is { } freezeOrPause)
            {
                obstacles.Add(freezeOrPause);
            }
            else
            {
                progress.Add(DescribeNextMoves());
            }
        }

        if (fixes.Waits.Count > 0)
        {
            obstacles.Add(DescribeWorstWait(fixes.Waits));
        }

        var sentences = progress.Concat(obstacles);
        return new MoveOutlook(Text: string.Join(' ', sentences), Obstacles: string.Join(' ', obstacles));
    }

    private string DescribeNextMoves() => planning.Snapshot.MovingShards.IsEmpty
        ? "The moves are about to start, unless the driver has only just elected its leader."
        : "Further moves start as the limits on concurrent moves allow.";

    private string DescribeWorstWait(List<Wait> waits)
    {
        // A wait that needs an operator matters more than a wait that will end by itself.
        var worst = waits.FirstOrDefault(wait => !EndsByItself(wait), defaultValue: waits[0]);
        var explanation = WaitExplainer.Explain(planning.Snapshot, worst);
        return InvariantText.Of($"Shard {worst.Shard.Id} is waiting. {explanation}");
    }

    private bool EndsByItself(Wait wait)
    {
        var endsWithTime = wait.Reason is WaitReason.NotDeadYet or WaitReason.GracePeriod;
        var hasAnotherMovePlanned = planning.IsPlanned(wait.Shard);
        return endsWithTime || hasAnotherMovePlanned;
    }

    private readonly record struct PlannedFixes(bool HasMove, List<Wait> Waits);

    private readonly record struct MoveOutlook(string Text, string Obstacles);
}
