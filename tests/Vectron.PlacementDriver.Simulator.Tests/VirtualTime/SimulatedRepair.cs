using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Scrubbing;
using Vectron.PlacementDriver.Simulator.Scenarios;

namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>
/// Does what the text of a scrub's advice says. The operator consults the truth only where the text has a condition,
/// such as "if they were deleted" or "a donor must match your source".
/// </summary>
internal sealed partial class SimulatedRepair(VirtualScenario run, SimulatedScrubber scrubber, SimulatedRefill refill)
{
    private const string IfExisting = "If they should exist, as always with inserts only, ";
    private const string IfDeleted = "If they were deleted, ";

    private readonly RepairCheck check = new(run);
    private int reloadCount;

    /// <summary>Begins the first repair that the advice names, if any.</summary>
    public void Follow(ScrubOutcome report)
    {
        string[] lines = [.. new ScrubReportText(report).DescribeFindings()];
        CheckLikelyDonors(report, lines);
        foreach (var id in FindWorkersToConfirm(report, lines))
        {
            scrubber.Confirm(id);
        }

        if (ChooseSteps(report, lines) is not { } steps)
        {
            RepairBySource(report);
            return;
        }

        if (steps.Select(step => RefillStep().Match(step)).FirstOrDefault(match => match.Success) is { } named)
        {
            RefillAsAdvised(report, named);
        }
        else if (steps.Select(step => ReloadStep().Match(step)).FirstOrDefault(match => match.Success) is { } reload)
        {
            Reload(reload.Groups["name"].Captures.Select(name => name.Value));
        }
        else if (!steps.Any(WaitStep().IsMatch) && HasLine(lines, "In a tie"))
        {
            RepairBySource(report);
        }
    }

    // The operator does not rely on this hint, because the advice says to check the source.
    private void CheckLikelyDonors(ScrubOutcome report, string[] lines)
    {
        foreach (var hint in lines.Select(line => LikelyDonor().Match(line)))
        {
            foreach (var id in SimulatedOperator.ParseIds(hint))
            {
                var donorId = SimulatedOperator.ParseIds(hint, "donor").Single();
                check.CheckLikelyDonor(id, donorId, report.ShardsByWorker[id]);
            }
        }
    }

    private IEnumerable<ulong> FindWorkersToConfirm(ScrubOutcome report, string[] lines)
    {
        // A marked worker is named only if the sample shows nothing wrong, so it has been repaired in some way.
        var markedIds = lines.SelectMany(line => SimulatedOperator.ParseIds(StillMarked().Match(line)));
        if (!HasLine(lines, "Where a copy may have missed writes, an empty shard"))
        {
            return markedIds;
        }

        var emptyShardIds = report.EmptyShardIds.RemoveAll(id => !run.GetTruth(id).IsEmpty);
        var distrusted = report.Copies.Where(copy => emptyShardIds.Contains(copy.ShardId) && copy.Reason is not null);
        return markedIds.Union(distrusted.Select(copy => copy.WorkerId));
    }

    // Returns the lines whose conditions hold, without the conditions; null if only the source can choose a donor.
    private string[]? ChooseSteps(ScrubOutcome report, string[] lines)
    {
        var idsOfEmptyCopies = report.Disputes.Where(dispute => dispute.MayShardBeEmptied).SelectMany(LookUp);
        if (HasLine(lines, "Before a refill from") && idsOfEmptyCopies.Any(exists => !exists))
        {
            return null;
        }

        if (!HasLine(lines, IfDeleted))
        {
            return lines;
        }

        var answers = report.Disputes.Where(dispute => dispute.IsExistenceUndecided).SelectMany(LookUp).Distinct();
        if (answers.ToArray() is not [var doExist])
        {
            return null;
        }

        var condition = doExist ? IfExisting : IfDeleted;
        var chosen = lines.Where(line => line.StartsWith(condition, StringComparison.Ordinal));
        return [.. chosen.Select(line => line[condition.Length..])];
    }

    private static bool HasLine(string[] lines, string start) =>
        lines.Any(line => line.StartsWith(start, StringComparison.Ordinal));

    // Looks up in the source whether the ids should exist that the dispute's holders have, and the others lack.
    private IEnumerable<bool> LookUp(Dispute dispute)
    {
        var truth = run.GetTruth(dispute.ShardId);
        return truth.GetKeys(dispute.HolderWorkerIds[0])
            .Where(key => dispute.HolderWorkerIds.All(id => truth.FindValue(id, key) is not null))
            .Where(key => dispute.LackingWorkerIds.All(id => truth.FindValue(id, key) is null))
            .Select(truth.Exists);
    }

    private void RefillAsAdvised(ScrubOutcome report, Match step)
    {
        ulong[] targetIds = [.. SimulatedOperator.ParseIds(step)];
        var donorId = SimulatedOperator.ParseIds(step, "donor").Single();
        if (targetIds.All(id => check.CheckRefill(id, donorId, report.ShardsByWorker[id])))
        {
            refill.Begin(targetIds, donorId);
            return;
        }

        // Either the run has failed, or this is a case in which the manual says that the vote fails.
        RepairBySource(report);
    }

    private void RepairBySource(ScrubOutcome report)
    {
        var readCopies = report.Copies.Where(copy => copy.Failure is null).ToArray();
        if (readCopies.FirstOrDefault(copy => !IsRight(copy.ShardId, copy.WorkerId)) is not { } wrongCopy)
        {
            return;
        }

        var shards = scrubber.ListShardsOf(wrongCopy.WorkerId).Shards;
        var donorId = readCopies.Select(copy => copy.WorkerId).Distinct().FirstOrDefault(id => shards.All(shard =>
            shard.Copies.Any(copy => copy.WorkerId == id) && IsRight(shard.ShardId, id)));
        if (donorId == 0)
        {
            Reload([run.Driver.Current.Shards[wrongCopy.ShardId].Collection]);
            return;
        }

        refill.Begin([wrongCopy.WorkerId], donorId);
    }

    private bool IsRight(ulong shardId, ulong workerId) => run.GetTruth(shardId).IsRight(workerId);

    private void Reload(IEnumerable<string> collections)
    {
        run.Exemptions.Add(Exemption.MarkedCopy);
        foreach (var name in collections.Intersect(run.Cluster.Collections).ToArray())
        {
            var shortName = name[run.Cluster.GetFullName("").Length..];
            run.Play(new ScenarioStep { At = default, Do = StepKind.Create, Collection = $"reloaded-{++reloadCount}" });
            run.Play(new ScenarioStep { At = default, Do = StepKind.Delete, Collection = shortName });
        }
    }

    [GeneratedRegex(@"^[Rr]efill workers? (?<id>\d+)(?:(?:, | and )(?<id>\d+))* from worker (?<donor>\d+)\.$")]
    private static partial Regex RefillStep();

    [GeneratedRegex("^[Ll]oad a new collection in place of collections? '(?<name>[^']+)'(?:, '(?<name>[^']+)')*")]
    private static partial Regex ReloadStep();

    [GeneratedRegex(@"^Worker (?<donor>\d+) is the likely donor for workers? (?<id>\d+)(?:(?:, | and )(?<id>\d+))*")]
    private static partial Regex LikelyDonor();

    [GeneratedRegex("^[Ff]ind a donor")]
    private static partial Regex WaitStep();

    [GeneratedRegex(@"^Worker (?<id>\d+) still has a copy that an earlier scrub")]
    private static partial Regex StillMarked();
}
