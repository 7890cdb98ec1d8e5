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
/// <param name="planning">A scratch plan that ignores the move limits and is never executed.</param>
internal sealed class FindingBuilder(MovePlanning planning)
{
    private const int MaxFindingsPerChecker = 20;
    private const int MaxListedIds = 100;

    // Planning a move for one shard may run the deciders on every worker, so an outlook covers only this many shards.
    // Later outlooks cover the remaining shards, once the first ones have moved.
    private const int MaxShardsToPlan = 32;

    public IEnumerable<Finding> Build(ClusterChecker checker)
    {
        Violation[] violations = [.. checker.Check(planning.Health)];
        var findings = violations.Take(MaxFindingsPerChecker).Select(violation => ToFinding(checker, violation));
        return violations.Length <= MaxFindingsPerChecker ? findings : findings.Append(SummarizeRemaining(checker, violations, "item"));
    }

    public IEnumerable<Finding> Build(WorkerChecker checker, IEnumerable<Worker> workers)
    {
        (Worker Worker, Violation Violation)[] violations =
        [
            .. workers.Select(worker => (Worker: worker, Violation: checker.Check(planning.Health, worker)!))
                .Where(item => item.Violation is not null)
                .OrderByDescending(item => item.Violation.Severity),
        ];
        foreach (var (worker, violation) in violations.Take(MaxFindingsPerChecker))
        {
            // If moves cannot fix the violation, its own outlook also serves as the obstacles.
            var (outlook, obstacles) = checker.FixedBy is { } kind
                ? DescribeOutlook(
                    kind,
                    worker.MovingShards.Count(id => planning.Snapshot.Shards[id].Move?.SourceId == worker.Id),
                    checker.FindShardsToMove(planning, worker),
                    shard => checker.PlanFix(planning, worker, shard))
                : (violation.Outlook, violation.Outlook);
            yield return ToFinding(checker, violation) with { WorkerIds = [worker.Id], Outlook = outlook, Obstacles = obstacles };
        }

        if (violations.Length > MaxFindingsPerChecker)
        {
            yield return SummarizeRemaining(checker, [.. violations.Select(item => item.Violation)], "worker") with
            {
                WorkerIds = [.. violations.Skip(MaxFindingsPerChecker).Select(item => item.Worker.Id).Order().Take(MaxListedIds)],
            };
        }
    }

    public IEnumerable<Finding> Build(ShardChecker checker, List<ulong> shardIds)
    {
        if (shardIds.Count == 0)
        {
            yield break;
        }

        var (outlook, obstacles) = checker.FixedBy is { } kind
            ? DescribeOutlook(
                kind,
                planning.Snapshot.MovingShards.Count(id => shardIds.BinarySearch(id) >= 0),
                shardIds.Select(id => planning.Snapshot.Shards[id]),
                shard => checker.PlanFix(planning, shard))
            : ("", "");
        yield return ToFinding(checker, checker.Summarize(planning.Health, shardIds)) with
        {
            Count = shardIds.Count,
            ShardIds = [.. shardIds.Take(MaxListedIds)],
            Outlook = outlook,
            Obstacles = obstacles,
        };
    }

    private static Finding ToFinding(Checker checker, Violation violation) =>
        new(
            checker.Name,
            violation.Severity,
            violation.Severity == Severity.Error || checker.DegradesCluster || violation.DegradesCluster,
            Count: 1,
            ShardIds: [],
            WorkerIds: [],
            violation.Problem,
            violation.Outlook,
            violation.Advice)
        {
            Obstacles = violation.Outlook,
        };

    private static Finding SummarizeRemaining(Checker checker, Violation[] violations, string noun)
    {
        var remaining = violations[MaxFindingsPerChecker..];
        var problem = $"the check {checker.Name} also fails for {Plural.Of(remaining.Length, "more " + noun)}";
        var summary = new Violation(
            remaining.Max(item => item.Severity),
            problem,
            "fix the ones above, then check again",
            remaining.Any(item => item.DegradesCluster));
        return ToFinding(checker, summary) with { Count = remaining.Length };
    }

    // The outlook names the moves in progress, the next moves, and a waiting shard. The obstacles are those sentences
    // of the outlook that say why a move cannot start. planFix returns null unless the shard has to wait.
    private (string Outlook, string Obstacles) DescribeOutlook(SchedulingKind kind, int movingShardCount, IEnumerable<Shard> shards, Func<Shard, Wait?> planFix)
    {
        var (waits, hasPlannedMove) = (new List<Wait>(), false);
        foreach (var shard in shards.Where(shard => !shard.IsMoving).Take(MaxShardsToPlan))
        {
            if (planFix(shard) is { } wait)
            {
                waits.Add(wait);
            }
            else
            {
                hasPlannedMove = true;
            }
        }

        var inProgress = movingShardCount switch
        {
            0 => null,
            1 => "1 move is in progress.",
            _ => $"{Plural.Of(movingShardCount, "move")} are in progress.",
        };
        string? freezeOrPause = null;
        string? next = null;
        if (hasPlannedMove)
        {
            freezeOrPause = WaitExplainer.DescribeFreezeOrPause(planning.Snapshot, kind);
            next = freezeOrPause ?? DescribeNextMoves();
        }

        // Prefer to report a wait that needs an operator over a wait that will end by itself.
        var waiting = waits.Count == 0 ? null : DescribeWait(waits.OrderBy(EndsByItself).First());
        return (Join(inProgress, next, waiting), Join(freezeOrPause, waiting));

        static string Join(params string?[] sentences) => string.Join(' ', sentences.OfType<string>());
    }

    private string DescribeNextMoves() => planning.Snapshot.MovingShards.IsEmpty
        ? "The moves are about to start, unless the driver has only just elected its leader."
        : "Further moves start as the limits on concurrent moves allow.";

    private bool EndsByItself(Wait wait) =>
        wait.Reason is WaitReason.NotDeadYet or WaitReason.GracePeriod || planning.IsPlanned(wait.Shard);

    private string DescribeWait(Wait wait) => InvariantText.Of($"Shard {wait.Shard.Id} is waiting. {WaitExplainer.Explain(planning.Snapshot, wait)}");
}
