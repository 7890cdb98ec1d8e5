using Vectron.PlacementDriver.Planning.Checkers;
using Vectron.PlacementDriver.Planning.Scheduling;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Diagnosis;

/// <summary>
/// Turns violations into findings. A finding's outlook says what the driver will do about the problem. If moves can fix
/// the problem, <see cref="MoveOutlook"/> supplies the outlook.
/// </summary>
/// <param name="planning">A scratch plan that ignores the move limits and is never executed.</param>
/// <param name="estimate">Says how long repairs and drains will take; null to leave that out.</param>
internal sealed class FindingBuilder(MovePlanning planning, string? estimate = null)
{
    private const int MaxFindingsPerChecker = 20;
    private const int MaxListedIds = 100;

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
            var workerIds = omitted.Select(item => item.Worker.Id).Order().ToArray();
            yield return summary with
            {
                WorkerIds = [.. workerIds.Take(MaxListedIds)],
                RelatedWorkerIds = [.. workerIds.Skip(MaxListedIds)],
            };
        }
    }

    /// <summary>Builds one finding for all shards that violate the checker's rule, if there are any.</summary>
    public IEnumerable<Finding> BuildForShards(ViolatingShards violating)
    {
        var (checker, sortedShardIds) = (violating.Checker, violating.ShardIds);
        if (sortedShardIds.Count == 0)
        {
            yield break;
        }

        var outlook = PlanShardOutlook(checker, sortedShardIds);
        var violation = checker.Summarize(planning.Health, sortedShardIds);
        yield return WithOutlook(ToFinding(checker, violation), outlook) with
        {
            Count = sortedShardIds.Count,
            ShardIds = [.. sortedShardIds.Take(MaxListedIds)],
            RelatedWorkerIds = violating.WorkersWithMissingReplica.ToAscending(),
            Collections = [.. violating.Collections.Take(MaxListedIds)],
            CollectionCount = violating.Collections.Count,
        };
    }

    // The outlook for shards comes only from moves, so it is empty if no move can fix them.
    private MoveOutlook PlanShardOutlook(ShardChecker checker, List<ulong> sortedShardIds)
    {
        if (checker.FixedBy is not { } kind)
        {
            return new MoveOutlook(Text: "", Obstacles: "", Progress: "", WaitExplanation: "");
        }

        var movingCount = planning.Snapshot.MovingShards.Count(id => sortedShardIds.BinarySearch(id) >= 0);
        var shards = sortedShardIds.Select(id => planning.Snapshot.Shards[id]);
        return MoveOutlook.Plan(
            planning, kind, movingCount, shards, shard => checker.PlanFix(planning, shard), GetEstimate(checker));
    }

    private string? GetEstimate(Checker checker) => checker.HasBacklog ? estimate : null;

    private Finding ToFinding(Checker checker, Violation violation)
    {
        var isError = violation.Severity == Severity.Error;
        var degradesCluster = isError || checker.DegradesCluster || violation.DegradesCluster;
        var shards = violation.ShardIds.Select(planning.Snapshot.FindShard).OfType<Shard>();
        var collections = new SortedSet<string>(shards.Select(shard => shard.Collection), StringComparer.Ordinal);
        var otherTexts = violation.Outlook + violation.NextStep + violation.GroupStep;
        return new Finding(
            checker.Definition.Name,
            violation.Severity,
            degradesCluster,
            Count: Math.Max(violation.WorkerIds.Length, 1),
            ShardIds: [.. violation.ShardIds.Take(MaxListedIds)],
            WorkerIds: [.. violation.WorkerIds.Take(MaxListedIds)],
            violation.Problem,
            violation.Outlook.Text,
            violation.Advice.Text)
        {
            Commands = violation.Advice.Commands,
            OtherCommands = (violation.Advice + otherTexts.AsTemplate()).OtherCommands,
            Collections = [.. collections.Take(MaxListedIds)],
            CollectionCount = collections.Count,

            // Without planned moves, the violation's whole outlook counts as an obstacle.
            Obstacles = violation.Outlook.Text,
            Progress = violation.Outlook.Text,
            RelatedWorkerIds = [.. violation.WorkerIds.Skip(MaxListedIds), .. violation.RelatedWorkerIds],
            HasCommonCause = violation.HasCommonCause,
            NextStep = violation.NextStep.Text,
            Brief = violation.Brief,
            Essential = violation.Essential,
            GroupProblem = violation.GroupProblem,
            GroupStep = violation.GroupStep.Text,
            WarnsAgainstRestart = violation.WarnsAgainstRestart,
        };
    }

    private Finding SummarizeOmitted(Checker checker, Violation[] omitted, string noun)
    {
        var summary = new Violation(
            Severity: omitted.Max(violation => violation.Severity),
            Problem: $"the check {checker.Definition.Name} also fails for "
                + Plural.Of(omitted.Length, "more " + noun),
            Advice: "fix the ones above, then check again",
            DegradesCluster: omitted.Any(violation => violation.DegradesCluster));
        return ToFinding(checker, summary) with
        {
            Count = omitted.Length,
            IsRemainder = true,
            HasCommonCause = omitted.All(violation => violation.HasCommonCause),
        };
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
            // No move can fix the problem, so the finding keeps the violation's own outlook.
            return finding;
        }

        var leavingCount = worker.MovingShards.Count(id => planning.Snapshot.Shards[id].Move?.SourceId == worker.Id);
        var shards = checker.FindShardsToMove(planning, worker);
        var outlook = MoveOutlook.Plan(
            planning, kind, leavingCount, shards,
            shard => checker.PlanFix(planning, worker, shard), GetEstimate(checker));
        return WithOutlook(finding, outlook);
    }

    private static Finding WithOutlook(Finding finding, MoveOutlook outlook) => finding with
    {
        Outlook = outlook.Text,
        Obstacles = outlook.Obstacles,
        Progress = outlook.Progress,
        WaitExplanation = outlook.WaitExplanation.Text,
        OtherCommands = [.. finding.OtherCommands.Union(outlook.WaitExplanation.AsTemplate().OtherCommands)],
    };
}
