using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Scrubbing;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>Writes a <see cref="ScrubOutcome"/> as text for people.</summary>
/// <param name="report">The outcome.</param>
/// <param name="damageAdvice">The lines of the <see cref="DamageAdvice"/>.</param>
internal sealed class ScrubReportText(ScrubOutcome report, IEnumerable<string> damageAdvice)
{
    private const int MaxFindingsShown = 10;

    /// <summary>Writes a table of the workers, and then the findings and the advice.</summary>
    public void Write(IAnsiConsole console)
    {
        if (report.StopReason is not null)
        {
            console.WriteLine($"The scrub stopped: {report.StopReason}. Another scrub may crash another worker.");
        }

        if (report.SkippedShards > 0)
        {
            var skippedShards = Plural.Of(report.SkippedShards, "shard");
            console.WriteLine($"Skipped {skippedShards}: deleted or replaced during the scrub.");
        }

        if (report.Shards == 0)
        {
            var explanation = report.SkippedShards > 0
                ? "Nothing is left to compare."
                : "No shard has more than one copy, so there is nothing to compare.";
            console.WriteLine(explanation);
            return;
        }

        Display.WriteTable(console, CreateWorkerTable());
        foreach (var line in DescribeFindings())
        {
            console.WriteLine(line);
        }
    }

    /// <summary>Returns the lines below the table: the findings and the advice.</summary>
    public IEnumerable<string> DescribeFindings() => DescribeProblems()
        .Concat(DescribeVerdicts())
        .Concat(GetRepairAdvice())
        .Concat(GetIndexAdvice())
        .Concat(DescribeRecordFailure())
        .Concat(GetEmptyShardAdvice())
        .Concat(DescribeIfNothingIsMissing());

    private TextTable CreateWorkerTable()
    {
        // A trailing # marks a right-aligned column of numbers.
        string[] headers =
            ["worker#", "address", "copies#", "ok#", "lacking#", "stale#", "unchecked#", "poor index#", "differs#"];

        // A copy of an empty shard was compared with nothing, so it does not count as ok.
        var emptyIds = report.EmptyShardIds.ToHashSet();
        var table = new TextTable(emptyIds.Count == 0 ? headers : [.. headers, "empty#"]);
        foreach (var workerCopies in report.Copies.GroupBy(copy => copy.WorkerId).OrderBy(group => group.Key))
        {
            var first = workerCopies.First();
            var address = first.SearchOnly ? $"{first.Address} (search-only)" : first.Address;
            var copiesByEmptiness = workerCopies.ToLookup(copy => emptyIds.Contains(copy.ShardId));
            string[] cells =
            [
                Display.Format(first.WorkerId),
                address,
                Display.Format(workerCopies.Count()),
                FormatCount(copiesByEmptiness[false], CopyStatus.Ok),
                FormatCount(workerCopies, CopyStatus.Lacking),
                FormatCount(workerCopies, CopyStatus.Stale),
                FormatCount(workerCopies, CopyStatus.Unchecked),
                FormatCount(workerCopies, CopyStatus.PoorIndex),
                FormatCount(workerCopies, CopyStatus.Differs),
            ];
            table.AddTextRow(
                emptyIds.Count == 0 ? cells : [.. cells, FormatCount(copiesByEmptiness[true], CopyStatus.Ok)]);
        }

        return table;
    }

    private static string FormatCount(IEnumerable<CopyResult> copies, CopyStatus status) =>
        Display.Format(copies.Count(copy => copy.Status == status));

    private IEnumerable<string> DescribeProblems()
    {
        var problems = report.GetProblems().OrderBy(copy => copy.Status).ToArray();
        foreach (var copy in problems.Take(MaxFindingsShown))
        {
            yield return copy.Describe();
        }

        if (problems.Length > MaxFindingsShown)
        {
            yield return $"and {problems.Length - MaxFindingsShown} more; use --output json to see all";
        }

        if (problems.Length > 0)
        {
            yield return $"Compared {report.DescribeSample()}; more may be missing.";
        }
    }

    private IEnumerable<string> DescribeVerdicts()
    {
        if (report.Copies.Any(IsLackingOrStale))
        {
            yield return DescribeMarking();
        }

        if (report.Copies.Any(copy => copy.Status == CopyStatus.Differs))
        {
            yield return "Where replicas only differ, the vote does not show which is right, so it marks none.";
        }
    }

    private static bool IsLackingOrStale(CopyResult copy) => copy.Status is CopyStatus.Lacking or CopyStatus.Stale;

    private string DescribeMarking()
    {
        if (report.DryRun)
        {
            return "Dry run: no copy was marked as incomplete.";
        }

        if (report.MarkFailure is not null)
        {
            return "Not all of these copies could be marked as incomplete, so gateways may still use them: "
                + report.MarkFailure;
        }

        var anyLacking = report.Copies.Any(copy => copy.Status == CopyStatus.Lacking);
        var anyStale = report.Copies.Any(copy => copy.Status == CopyStatus.Stale);
        var fault = (anyLacking, anyStale) switch
        {
            (true, true) => "lack vectors or are stale",
            (true, false) => "lack vectors",
            _ => "are stale",
        };
        return $"The copies that {fault} are marked as incomplete. "
            + "Routes avoid them as long as their shards have a better replica.";
    }

    private IEnumerable<string> GetRepairAdvice()
    {
        var replicasByShard = report.Copies.Where(copy => !copy.SearchOnly).GroupBy(copy => copy.ShardId);
        var fullyDamagedShardIds = replicasByShard
            .Where(replicas => replicas.All(IsLackingOrStale))
            .Select(replicas => replicas.Key)
            .ToArray();
        if (fullyDamagedShardIds.Length > 0)
        {
            yield return $"In {Plural.Of(fullyDamagedShardIds.Length, "shard")}, every replica lacks vectors or "
                + $"is stale (for example, in shard {fullyDamagedShardIds[0]}). Gateways use the fullest ones.";
        }

        foreach (var line in damageAdvice)
        {
            yield return line;
        }

        var searchCopies = report.Copies.Where(copy => copy.SearchOnly && copy.Status == CopyStatus.Lacking).ToArray();
        if (searchCopies.Length > 0)
        {
            var collections = report.DescribeCollections(searchCopies.Select(copy => copy.ShardId));
            yield return "A search-only worker receives only the writes made after it joined. "
                + $"To use it, load the vectors of {collections} into a new collection.";
        }
    }

    private IEnumerable<string> GetIndexAdvice()
    {
        if (report.Copies.Any(copy => copy.Status == CopyStatus.PoorIndex))
        {
            var isRecorded = !report.DryRun && report.RecordFailure is null;
            var effect = isRecorded
                ? "Routes avoid a replica with a poor index as long as its shard has a better one."
                : "Gateways may still search the replicas with a poor index.";
            var poorCopies = report.Copies.Where(copy => copy.PoorIndex).ToArray();
            var otherCauses = poorCopies.Any(IsOnUnchangedWorker)
                ? "Other causes are mass deletes and, on a worker without full_snapshots, updates and restarts."
                : "The other cause is that most vectors of a shard were deleted.";
            var collections = report.DescribeCollections(poorCopies.Select(copy => copy.ShardId));
            var remedy = poorCopies.Any(IsOnUnchangedWorker)
                ? "load the vectors into a new collection"
                : "run 'vectron-pd repair COLLECTION'";
            yield return $"{effect} Its vectors are not lost. "
                + "First check that the workers run with VECTRON_SEGMENT_SEARCH_MAX_FANOUT=0. "
                + $"{otherCauses} If the index of {collections} stays poor, {remedy}; "
                + "see docs/operate/scrub.md.";
        }
    }

    private bool IsOnUnchangedWorker(CopyResult result) => report.ShardsWithFindings
        .Where(shard => shard.ShardId == result.ShardId)
        .SelectMany(shard => shard.Copies)
        .Any(copy => copy.WorkerId == result.WorkerId && !copy.FullSnapshots);

    private IEnumerable<string> DescribeRecordFailure()
    {
        if (report.RecordFailure is not null)
        {
            yield return $"The driver could not record this scrub: {report.RecordFailure}";
        }
    }

    private IEnumerable<string> GetEmptyShardAdvice()
    {
        if (report.EmptyShardIds.IsEmpty)
        {
            yield break;
        }

        yield return $"Every copy is empty in {report.DescribeEmptyShards()}. "
            + "That is normal if the vectors were deleted or never written. "
            + "If there should be vectors, every replica has lost them or its index.";

        // The copies of an empty shard are either ok or unchecked.
        var emptyIds = report.EmptyShardIds.ToHashSet();
        var emptyCopies = report.Copies.Where(copy => emptyIds.Contains(copy.ShardId));
        var isAnyUnchecked = emptyCopies.Any(copy => copy.Status != CopyStatus.Ok);
        if (isAnyUnchecked)
        {
            yield return "Where a copy may have missed writes, an empty shard counts as unchecked. "
                + "If it should be empty, run 'vectron-pd worker confirm ID --allow-empty'.";
        }
    }

    private IEnumerable<string> DescribeIfNothingIsMissing()
    {
        var foundOnlyEmptyShards = report.Sampled == 0 && !report.EmptyShardIds.IsEmpty;
        if (report.GetProblems().Any() || foundOnlyEmptyShards)
        {
            yield break;
        }

        var comparedShards = report.Shards - report.EmptyShardIds.Length;
        yield return "No sampled vector is missing from any copy "
            + $"(vectors: {report.Sampled}, shards: {comparedShards}). Sampling cannot prove that a copy is complete.";

        var markedWorkerIds = report.Copies.Where(copy => copy.Marked).Select(copy => copy.WorkerId).Distinct();
        foreach (var id in markedWorkerIds.Order())
        {
            yield return $"Worker {id} still has a copy that an earlier scrub found incomplete. "
                + $"If later writes have replaced all that it missed, run 'vectron-pd worker confirm {id}'. "
                + "Otherwise 'vectron-pd doctor' says how it is repaired.";
        }
    }
}
