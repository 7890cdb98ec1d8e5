using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Spectre.Console;
using Vectron.PlacementDriver.Cli.Output;
using Vectron.PlacementDriver.Cli.Scrubbing;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Cli.Reports;

/// <summary>The result of a scrub, which compares the copies of each shard by sampling vectors.</summary>
/// <param name="DryRun">Whether this was a dry run, which does not mark any copy as incomplete.</param>
/// <param name="Shards">How many shards were scrubbed.</param>
/// <param name="Copies">The result for each copy, ordered by shard id.</param>
/// <param name="MarkFailure">Why the driver failed to mark some incomplete copies; null if there was no
/// failure.</param>
/// <param name="RecordFailure">Why the driver failed to record the scrub and the state of the indexes; null if there was no failure.</param>
/// <param name="EmptyShardIds">The shards in which no vector was found, although they may have been written to.</param>
internal sealed record ScrubReport(
    bool DryRun, int Shards, ImmutableArray<CopyResult> Copies, string? MarkFailure, string? RecordFailure, ImmutableArray<ulong> EmptyShardIds) : Report
{
    private const int MaxFindingsShown = 10;

    /// <summary>The searches during which a connection broke. Each may have crashed its worker.</summary>
    internal ImmutableArray<CopySearch> Breaks { get; init; } = [];

    /// <summary>The first of the <see cref="Breaks"/>, which stopped the scrub; null for none.</summary>
    internal CopySearch? Break => Breaks.FirstOrDefault();

    /// <summary>Whether every copy was checked, has every sampled vector, and has a good index.</summary>
    public bool Clean => Break is null && Copies.All(copy => copy.Status == CopyStatus.Ok);

    /// <summary>The size of the sample: the number of vectors that were compared, in all shards.</summary>
    public long Sampled => Copies.GroupBy(copy => copy.ShardId).Sum(GetLargestSample);

    /// <summary>A caveat for the JSON output: the lists of ids in <see cref="Copies"/> cover only the sample.</summary>
    public string Note => $"The lists of ids cover only {DescribeSample()}; more may be missing.";

    /// <summary>Why the scrub stopped early; null if it did not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? StopReason => Break?.DescribeBreak();

    /// <summary>How many shards were left out, because they were deleted or replaced during the scrub.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int SkippedShards { get; init; }

    /// <summary>The pairs of replicas in which one lacks a vector or value that the other holds.</summary>
    internal ImmutableArray<(ulong ShardId, CopyDifference Pair)> Differences { get; init; } = [];

    /// <summary>The ways in which the replicas of each shard disagree.</summary>
    internal ImmutableArray<Dispute> Disputes { get; init; } = [];

    /// <summary>
    /// All shards, scrubbed or not, of each worker that may need a refill from another worker's store (see
    /// <see cref="RefillPlan"/>). Empty until <see cref="RefillAdvice"/> adds them to a finished report.
    /// </summary>
    internal IReadOnlyDictionary<ulong, ImmutableArray<ShardCopies>> ShardsByWorker { get; init; } =
        new Dictionary<ulong, ImmutableArray<ShardCopies>>();

    /// <inheritdoc/>
    [JsonIgnore]
    public override ExitCode ExitCode => Clean ? ExitCode.Done : ExitCode.No;

    /// <summary>Joins the reports of several batches of shards.</summary>
    public static ScrubReport Combine(bool dryRun, IReadOnlyList<ScrubReport> reports) => new(
        dryRun,
        reports.Sum(report => report.Shards),
        [.. reports.SelectMany(report => report.Copies).OrderBy(copy => copy.ShardId)],
        reports.Select(report => report.MarkFailure).LastOrDefault(failure => failure is not null),
        reports.Select(report => report.RecordFailure).LastOrDefault(failure => failure is not null),
        [.. reports.SelectMany(report => report.EmptyShardIds).Order()])
    {
        Breaks = [.. reports.SelectMany(report => report.Breaks)],
        SkippedShards = reports.Sum(report => report.SkippedShards),
        Differences = [.. reports.SelectMany(report => report.Differences)],
        Disputes = [.. reports.SelectMany(report => report.Disputes)],
    };

    /// <inheritdoc/>
    public override void Render(IAnsiConsole console)
    {
        if (StopReason is not null)
        {
            console.WriteLine($"The scrub stopped: {StopReason}. Another scrub may crash another worker.");
        }

        if (SkippedShards > 0)
        {
            console.WriteLine($"Skipped {Plural.Of(SkippedShards, "shard")}: deleted or replaced during the scrub.");
        }

        if (Shards == 0)
        {
            var explanation = SkippedShards > 0
                ? "Nothing is left to compare."
                : "No shard has more than one copy, so there is nothing to compare.";
            console.WriteLine(explanation);
            return;
        }

        Display.WriteTable(console, CreateWorkerTable());
        var lines = DescribeProblems()
            .Concat(DescribeVerdicts())
            .Concat(GetRepairAdvice())
            .Concat(GetIndexAdvice())
            .Concat(DescribeRecordFailure())
            .Concat(GetEmptyShardAdvice())
            .Concat(DescribeSuccess());
        foreach (var line in lines)
        {
            console.WriteLine(line);
        }
    }

    /// <summary>States the size of the sample.</summary>
    public string DescribeSample() => $"{Plural.Of(Sampled, "sampled vector")} in {Plural.Of(Shards, "shard")}";

    /// <summary>Names the <see cref="EmptyShardIds"/>, of which there must be at least one.</summary>
    public string DescribeEmptyShards() => EmptyShardIds.Length == 1
        ? $"shard {EmptyShardIds[0]}"
        : $"{EmptyShardIds.Length} shards, such as shard {EmptyShardIds[0]}";

    /// <summary>The copies that are not ok. Empty shards are left out, because they are reported separately.</summary>
    public IEnumerable<CopyResult> GetProblems()
    {
        var emptyIds = EmptyShardIds.ToHashSet();
        return Copies.Where(copy => copy.Status != CopyStatus.Ok && !emptyIds.Contains(copy.ShardId));
    }

    private static long GetLargestSample(IEnumerable<CopyResult> copies) => copies.Max(copy => copy.Sampled);

    private TextTable CreateWorkerTable()
    {
        // A trailing # marks a right-aligned column of numbers.
        var table = new TextTable(
            "worker#", "address", "copies#", "ok#", "lacking#", "stale#", "unchecked#", "poor index#", "differs#");
        foreach (var workerCopies in Copies.GroupBy(copy => copy.WorkerId).OrderBy(group => group.Key))
        {
            var first = workerCopies.First();
            var address = first.SearchOnly ? $"{first.Address} (search-only)" : first.Address;
            table.AddTextRow(
                Display.Format(first.WorkerId),
                address,
                Display.Format(workerCopies.Count()),
                FormatCount(workerCopies, CopyStatus.Ok),
                FormatCount(workerCopies, CopyStatus.Lacking),
                FormatCount(workerCopies, CopyStatus.Stale),
                FormatCount(workerCopies, CopyStatus.Unchecked),
                FormatCount(workerCopies, CopyStatus.PoorIndex),
                FormatCount(workerCopies, CopyStatus.Differs));
        }

        return table;
    }

    private static string FormatCount(IEnumerable<CopyResult> copies, CopyStatus status) =>
        Display.Format(copies.Count(copy => copy.Status == status));

    private IEnumerable<string> DescribeProblems()
    {
        var problems = GetProblems().OrderBy(copy => copy.Status).ToArray();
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
            yield return $"Compared {DescribeSample()}; more may be missing.";
        }
    }

    private IEnumerable<string> DescribeVerdicts()
    {
        if (Copies.Any(IsLackingOrStale))
        {
            yield return DescribeMarking();
        }

        if (Copies.Any(copy => copy.Status == CopyStatus.Differs))
        {
            yield return "Where replicas only differ, the vote does not show which is right, so it marks none.";
        }
    }

    private static bool IsLackingOrStale(CopyResult copy) => copy.Status is CopyStatus.Lacking or CopyStatus.Stale;

    private string DescribeMarking()
    {
        if (DryRun)
        {
            return "Dry run: nothing was marked.";
        }

        if (MarkFailure is not null)
        {
            return $"Not all of these copies could be marked, so gateways may still use them: {MarkFailure}";
        }

        if (Copies.Any(copy => copy is { Status: CopyStatus.Stale, Marked: false }))
        {
            return "Copies that lack vectors are marked. "
                + "Below feature level 5, stale ones are not, so gateways may still use them.";
        }

        var anyLacking = Copies.Any(copy => copy.Status == CopyStatus.Lacking);
        var anyStale = Copies.Any(copy => copy.Status == CopyStatus.Stale);
        var fault = (anyLacking, anyStale) switch
        {
            (true, true) => "lack vectors or are stale",
            (true, false) => "lack vectors",
            _ => "are stale",
        };
        return $"The copies that {fault} are marked. Routes avoid them as long as their shards have a better replica.";
    }

    private IEnumerable<string> GetRepairAdvice()
    {
        var replicasByShard = Copies.Where(copy => !copy.SearchOnly).GroupBy(copy => copy.ShardId);
        var fullyDamagedShardIds = replicasByShard
            .Where(replicas => replicas.All(IsLackingOrStale))
            .Select(replicas => replicas.Key)
            .ToArray();
        if (fullyDamagedShardIds.Length > 0)
        {
            yield return $"In {Plural.Of(fullyDamagedShardIds.Length, "shard")}, every replica lacks vectors or "
                + $"is stale (for example, in shard {fullyDamagedShardIds[0]}). Gateways still use them.";
        }

        foreach (var line in RefillAdvice.Describe(this))
        {
            yield return line;
        }

        if (Copies.Any(copy => copy is { SearchOnly: true, Status: CopyStatus.Lacking }))
        {
            yield return "A search-only worker receives only the writes made after it joined. "
                + "To use it, load the vectors into a new collection.";
        }
    }

    private IEnumerable<string> GetIndexAdvice()
    {
        if (Copies.Any(copy => copy.Status == CopyStatus.PoorIndex))
        {
            var isRecorded = !DryRun && RecordFailure is null;
            var effect = isRecorded
                ? "Routes avoid a replica with a poor index as long as its shard has a better one."
                : "Gateways may still search the replicas with a poor index.";
            yield return effect
                + " Its vectors are not lost. Repair the index as docs/vectron-workers.md describes, then scrub again.";
        }
    }

    private IEnumerable<string> DescribeRecordFailure()
    {
        if (RecordFailure is not null)
        {
            yield return $"The driver could not record this scrub: {RecordFailure}";
        }
    }

    private IEnumerable<string> GetEmptyShardAdvice()
    {
        if (EmptyShardIds.IsEmpty)
        {
            yield break;
        }

        yield return $"Every copy is empty in {DescribeEmptyShards()}. That is normal after deletes. "
            + "If there should be vectors, every replica has lost them or its index.";

        // The copies of an empty shard are either ok or unchecked.
        var emptyIds = EmptyShardIds.ToHashSet();
        var emptyCopies = Copies.Where(copy => emptyIds.Contains(copy.ShardId));
        var isAnyUnchecked = emptyCopies.Any(copy => copy.Status != CopyStatus.Ok);
        if (isAnyUnchecked)
        {
            yield return "Where a copy may have missed writes, an empty shard counts as unchecked. "
                + "If it should be empty, run 'vectron-pd worker confirm ID --allow-empty'.";
        }
    }

    private IEnumerable<string> DescribeSuccess()
    {
        var foundOnlyEmptyShards = Sampled == 0 && !EmptyShardIds.IsEmpty;
        if (GetProblems().Any() || foundOnlyEmptyShards)
        {
            yield break;
        }

        var comparedShards = Shards - EmptyShardIds.Length;
        yield return $"No sampled vector is missing from any copy (vectors: {Sampled}, shards: {comparedShards}). "
            + "Sampling cannot prove that a copy is complete.";

        var markedWorkerIds = Copies.Where(copy => copy.Marked).Select(copy => copy.WorkerId).Distinct();
        foreach (var id in markedWorkerIds.Order())
        {
            yield return $"Worker {id} is still marked by an earlier scrub. "
                + $"If it was the target or the donor of a refill, run 'vectron-pd worker confirm {id}'.";
        }
    }
}
