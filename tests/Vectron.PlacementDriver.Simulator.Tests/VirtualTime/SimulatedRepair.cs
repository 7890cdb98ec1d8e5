using System.Collections.Immutable;
using System.Globalization;
using System.Text.RegularExpressions;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Scrubbing;
using Vectron.PlacementDriver.Simulator.Scenarios;

namespace Vectron.PlacementDriver.Simulator.Tests.VirtualTime;

/// <summary>
/// Does what the text of a scrub's advice says, which may be to run <c>vectron-pd repair</c>. The operator consults the
/// truth only where the text says to check the source.
/// </summary>
internal sealed partial class SimulatedRepair(VirtualScenario run, SimulatedScrubber scrubber)
{
    private int reloadCount;

    /// <summary>Follows the advice of a scrub.</summary>
    public void Follow(ScrubOutcome report)
    {
        foreach (var id in FindWorkersToConfirm(report))
        {
            scrubber.Confirm(id);
        }

        foreach (var shards in List(report.Copies.Select(copy => copy.ShardId)).GroupBy(shard => shard.Collection))
        {
            var findings = report.ShardsWithFindings.RemoveAll(shard => shard.Collection != shards.Key);
            var lines = DamageAdvice.Describe(report with { ShardsWithFindings = findings }, [.. shards]);
            var advice = string.Join(' ', lines);
            if (!TryFollowRefusal(shards.Key, advice) && Says(advice, "'vectron-pd repair"))
            {
                Repair(shards.Key);
            }
        }
    }

    /// <summary>
    /// Runs the <c>repair --shard --worker --accept-loss</c> that a finding names, if the source allows it.
    /// </summary>
    public void GiveUpIfNamed(string advice)
    {
        foreach (Match match in AcceptLoss().Matches(advice))
        {
            var workerId = SimulatedOperator.ParseIds(match).Single();
            if (!MustLeave(workerId))
            {
                continue;
            }

            var shards = List(SimulatedOperator.ParseIds(match, "shard"));
            var report = scrubber.Scrub(shards);
            if (List(shards.Select(shard => shard.ShardId)) is [var shard] && Plan(shard, report, workerId) is { } plan)
            {
                run.Cluster.Log($"the operator runs 'repair --accept-loss': {plan.Describe()}");
                Answer(shard, plan);
            }
        }
    }

    private static bool Says(string text, string words) => text.Contains(words, StringComparison.Ordinal);

    private IEnumerable<ulong> FindWorkersToConfirm(ScrubOutcome report)
    {
        // A marked worker is named only if the sample shows nothing wrong, so it has been repaired in some way.
        string[] lines = [.. new ScrubReportText(report, damageAdvice: []).DescribeFindings()];
        var markedIds = lines.SelectMany(line => SimulatedOperator.ParseIds(StillMarked().Match(line)));
        if (!lines.Any(line => Says(line, "Where a copy may have missed writes, an empty shard")))
        {
            return markedIds;
        }

        var emptyShardIds = report.EmptyShardIds.RemoveAll(id => !run.GetTruth(id).IsEmpty);
        var distrusted = report.Copies.Where(copy => emptyShardIds.Contains(copy.ShardId) && copy.Reason is not null);
        return markedIds.Union(distrusted.Select(copy => copy.WorkerId));
    }

    private void Repair(string collection)
    {
        var shards = scrubber.List(new DescribeCopiesRequest { Collection = collection }).Shards;
        var report = scrubber.Scrub(shards);
        foreach (var shard in List(shards.Select(shard => shard.ShardId)))
        {
            var repair = Plan(shard, report, workerId: null);
            if (Says(repair?.Refusal ?? "", "--worker ID"))
            {
                var truth = run.GetTruth(shard.ShardId);
                if (shard.Copies.Where(copy => !truth.IsRight(copy.WorkerId)).ToArray() is not [var wrongCopy])
                {
                    Reload(collection);
                    return;
                }

                repair = Plan(shard, report, wrongCopy.WorkerId);
            }

            if (repair?.Refusal is { } refusal && DiffersBeyondRepair(shard.ShardId, report, refusal))
            {
                Reload(collection);
                return;
            }

            if (repair is not null)
            {
                run.Cluster.Log($"the operator runs 'repair': {repair.Describe()}");
                Answer(shard, repair);
            }
        }
    }

    // 'doctor' advises a new collection if copies differ, unless a repair of just one helps. No scrub proves them.
    private bool DiffersBeyondRepair(ulong shardId, ScrubOutcome report, string refusal)
    {
        CopyResult[] copies = [.. report.Copies.Where(copy => copy.ShardId == shardId && copy.Failure is null)];
        var truth = run.GetTruth(shardId);
        return copies.Any(copy => !copy.DifferingIds.IsEmpty)
            && (Says(refusal, "to be proven") || copies.Count(copy => !truth.IsRight(copy.WorkerId)) > 1);
    }

    private static PlannedRepair? Plan(ShardCopies shard, ScrubOutcome report, ulong? workerId) =>
        RepairPlan.Create([shard], report, listed: [shard], new RepairOrder(workerId, AcceptsLoss: true))
            .Repairs.SingleOrDefault();

    private void Answer(ShardCopies shard, PlannedRepair repair)
    {
        // An operator only gives a copy up without a repair if that frees a move.
        var isOnlyGivenUp = repair.Request is { OnlyAcceptLoss: true };
        if (repair.Request is not { } request || (isOnlyGivenUp && !MustLeave(request.WorkerId)))
        {
            TryFollowRefusal(shard.Collection, repair.Refusal ?? "");
            return;
        }

        var truth = run.GetTruth(shard.ShardId);
        ulong[] lostKeys = [.. truth.FindKeysRightOnlyOn(request.WorkerId, shard.Copies.Select(copy => copy.WorkerId))];
        if (lostKeys.Length == 0)
        {
            run.AnnounceRepair(request.ShardId, request.WorkerId);
            scrubber.FindRefusal(new RepairCopiesRequest { Copies = { request } }).Should().BeNull();
        }
        else if (repair.MayLoseWrites)
        {
            // The source shows that the mark is wrong, so the operator says no.
            Reload(shard.Collection);
        }
        else if (!lostKeys.Any(truth.Exists))
        {
            // The operator looks the sample up in the source, where the missing vector is deleted.
            run.Exemptions.Add(Exemption.SharedMissedDelete);
            Reload(shard.Collection);
        }
        else
        {
            run.Fail($"'repair' does not warn of a loss: {repair.Describe()} {truth.Describe(shard, lostKeys[0])}");
        }
    }

    private bool MustLeave(ulong workerId) =>
        run.Driver.Current.FindWorker(workerId) is { IsDown: true } or { IsDraining: true };

    // Returns whether the text asks for a worker or a new collection.
    private bool TryFollowRefusal(string collection, string text)
    {
        var asksForWorker = Says(text, "Add one with full_snapshots");
        if (asksForWorker && run.Cluster.Processes.LastOrDefault(each => each is { Id: 0, IsUp: false }) is { } spare)
        {
            var number = spare.Number.ToString(CultureInfo.InvariantCulture);
            run.Play(new ScenarioStep { At = default, Do = StepKind.Start, Workers = number });
            return true;
        }

        if (asksForWorker || Says(text, "into a new collection") || Says(text, "under a new name"))
        {
            Reload(collection);
            return true;
        }

        return false;
    }

    private void Reload(string collection)
    {
        if (!run.Cluster.Collections.Contains(collection))
        {
            return;
        }

        run.Exemptions.Add(Exemption.MarkedCopy);
        var shortName = collection[run.Cluster.GetFullName("").Length..];
        run.Play(new ScenarioStep { At = default, Do = StepKind.Create, Collection = $"reloaded-{++reloadCount}" });
        run.Play(new ScenarioStep { At = default, Do = StepKind.Delete, Collection = shortName });
    }

    private ImmutableArray<ShardCopies> List(IEnumerable<ulong> shardIds) =>
        scrubber.List(new DescribeCopiesRequest { Listed = new() { ShardIds = { shardIds.Distinct() } } }).Shards;

    [GeneratedRegex(@"repair --shard (?<shard>\d+) --worker (?<id>\d+) --accept-loss")]
    private static partial Regex AcceptLoss();

    [GeneratedRegex(@"^Worker (?<id>\d+) still has a copy that an earlier scrub")]
    private static partial Regex StillMarked();
}
