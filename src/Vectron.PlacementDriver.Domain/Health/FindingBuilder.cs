using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Scheduling;
using Vectron.PlacementDriver.Domain.Shards;
using Vectron.PlacementDriver.Domain.Validation;
using Vectron.PlacementDriver.Domain.Workers;

namespace Vectron.PlacementDriver.Domain.Health;

/// <summary>
/// Turns violations into findings. The outlook of a finding comes from the checker's own planning code, so the outlook
/// always matches the real plan.
/// </summary>
/// <param name="planning">A plan without limits, which is never carried out.</param>
internal sealed class FindingBuilder(MovePlanning planning)
{
    private const int MaxFindingsPerChecker = 20;
    private const int MaxListedIds = 100;

    // Planning one shard may ask the deciders about every worker, so only this many shards are tried. The remaining
    // shards are tried once the first shards have moved.
    private const int MaxTriedShards = 32;

    public IEnumerable<Finding> Build(ClusterChecker checker)
    {
        Violation[] found = [.. checker.Check(planning.Health)];
        var findings = found.Take(MaxFindingsPerChecker).Select(violation => ToFinding(checker, violation));
        return found.Length <= MaxFindingsPerChecker ? findings : findings.Append(SummarizeRest(checker, found, "case"));
    }

    public IEnumerable<Finding> Build(WorkerChecker checker, IEnumerable<Worker> workers)
    {
        (Worker Worker, Violation Violation)[] found =
        [
            .. workers.Select(worker => (Worker: worker, Violation: checker.Check(planning.Health, worker)!))
                .Where(item => item.Violation is not null)
                .OrderByDescending(item => item.Violation.Severity),
        ];
        foreach (var (worker, violation) in found.Take(MaxFindingsPerChecker))
        {
            var outlook = checker.FixedBy is { } kind
                ? FindOutlook(
                    kind,
                    worker.MovingShards.Count(id => planning.Snapshot.Shards[id].Move?.SourceId == worker.Id),
                    checker.FindShardsToMove(planning, worker),
                    shard => checker.Mend(planning, worker, shard))
                : "";
            yield return ToFinding(checker, violation) with { WorkerIds = [worker.Id], Outlook = outlook };
        }

        if (found.Length > MaxFindingsPerChecker)
        {
            yield return SummarizeRest(checker, [.. found.Select(item => item.Violation)], "worker") with
            {
                WorkerIds = [.. found.Skip(MaxFindingsPerChecker).Select(item => item.Worker.Id).Order().Take(MaxListedIds)],
            };
        }
    }

    public IEnumerable<Finding> Build(ShardChecker checker, List<ulong> shardIds)
    {
        if (shardIds.Count == 0)
        {
            yield break;
        }

        var outlook = checker.FixedBy is { } kind
            ? FindOutlook(
                kind,
                planning.Snapshot.MovingShards.Count(id => shardIds.BinarySearch(id) >= 0),
                shardIds.Select(id => planning.Snapshot.Shards[id]),
                shard => checker.Mend(planning, shard))
            : "";
        yield return ToFinding(checker, checker.Summarize(planning.Health, shardIds)) with
        {
            Count = shardIds.Count,
            ShardIds = [.. shardIds.Take(MaxListedIds)],
            Outlook = outlook,
        };
    }

    private static Finding ToFinding(Checker checker, Violation violation) =>
        new(checker.Name, violation.Severity, checker.Degrades || violation.Degrades, 1, [], [], violation.Problem, "", violation.Advice);

    private static Finding SummarizeRest(Checker checker, Violation[] found, string noun)
    {
        var rest = found[MaxFindingsPerChecker..];
        var problem = $"the check {checker.Name} also fails for {Wording.Count(rest.Length, "more " + noun)}";
        return ToFinding(checker, new Violation(rest.Max(item => item.Severity), problem, "fix the ones above, then check again", rest.Any(item => item.Degrades))) with
        {
            Count = rest.Length,
        };
    }

    private string FindOutlook(SchedulingKind kind, int moving, IEnumerable<Shard> shards, Func<Shard, Wait?> planFix)
    {
        var (waits, isPlanned) = (new List<Wait>(), false);
        foreach (var shard in shards.Where(shard => !shard.IsMoving).Take(MaxTriedShards))
        {
            if (planFix(shard) is { } wait)
            {
                waits.Add(wait);
            }
            else
            {
                isPlanned = true;
            }
        }

        var snapshot = planning.Snapshot;
        string?[] sentences =
        [
            moving == 0 ? null : $"{Wording.Count(moving, "move")} {(moving == 1 ? "is" : "are")} in progress.",
            !isPlanned ? null
            : WaitSentences.FindFreezeOrPause(snapshot, kind) is { } freezeOrPause ? freezeOrPause
            : snapshot.MovingShards.IsEmpty ? "The moves are about to start."
            : "Further moves start as the limits on concurrent moves allow.",

            // Report waits that need an operator before waits that end by themselves.
            waits.Count == 0 ? null : Explain(waits.OrderBy(wait => wait.Reason is WaitReason.NotDeadYet or WaitReason.GracePeriod || planning.IsPlanned(wait.Shard)).First()),
        ];
        return string.Join(' ', sentences.OfType<string>());
    }

    private string Explain(Wait wait) => Sentence.Of($"Shard {wait.Shard.Id} waits. {WaitSentences.Of(planning.Snapshot, wait)}");
}
