using System.Collections.Immutable;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Scrubbing;

/// <summary>The result of a scrub, which compares the copies of each shard by sampling vectors.</summary>
/// <param name="DryRun">Whether this was a dry run, which does not mark any copy as incomplete.</param>
/// <param name="Shards">How many shards were scrubbed.</param>
/// <param name="Copies">The result for each copy, ordered by shard id.</param>
/// <param name="MarkFailure">Why the driver failed to mark some incomplete copies; null if there was no
/// failure.</param>
/// <param name="RecordFailure">Why the driver failed to record the scrub and the state of the indexes; null if there was no failure.</param>
/// <param name="EmptyShardIds">The shards in which no vector was found, although they may have been written to.</param>
public sealed record ScrubOutcome(
    bool DryRun, int Shards, ImmutableArray<CopyResult> Copies, string? MarkFailure, string? RecordFailure,
    ImmutableArray<ulong> EmptyShardIds)
{
    /// <summary>
    /// Whether the scrub ran to its end, and every copy was checked, has every sampled vector, and has a good index.
    /// This differs from the glossary's "clean", which describes the comparison of one shard.
    /// </summary>
    public bool Clean => Break is null && Copies.All(copy => copy.Status == CopyStatus.Ok);

    /// <summary>The size of the sample: the number of vectors that were compared, in all shards.</summary>
    public long Sampled => Copies.GroupBy(copy => copy.ShardId).Sum(GetLargestSample);

    /// <summary>Why the scrub stopped early; null if it did not.</summary>
    public string? StopReason => Break?.DescribeBreak();

    /// <summary>How many shards were left out, because they were deleted or replaced during the scrub.</summary>
    public int SkippedShards { get; init; }

    /// <summary>
    /// Whether recording the scrub marks a copy, reports copies that differ, or changes the verdict on an index.
    /// </summary>
    public bool ChangesVerdicts { get; init; }

    /// <summary>The searches during which a connection broke. Each may have crashed its worker.</summary>
    internal ImmutableArray<CopySearch> Breaks { get; init; } = [];

    /// <summary>The first of the <see cref="Breaks"/>, which stopped the scrub; null for none.</summary>
    public CopySearch? Break => Breaks.FirstOrDefault();

    /// <summary>The shards with a difference, or with a copy that is not ok, as the driver described them.</summary>
    public ImmutableArray<ShardCopies> ShardsWithFindings { get; init; } = [];

    /// <summary>Creates the report of some shards' outcomes, before anything is recorded.</summary>
    internal static ScrubOutcome Of(bool dryRun, IReadOnlyList<ShardOutcome> outcomes) => new(
        dryRun,
        outcomes.Count,
        [.. outcomes.SelectMany(outcome => outcome.GetReportedCopies())],
        MarkFailure: null,
        RecordFailure: null,
        [.. outcomes.Where(outcome => outcome.IsEmpty).Select(outcome => outcome.Shard.ShardId)])
    {
        ChangesVerdicts = outcomes.Any(outcome => outcome.MayChangeRoutes),
        ShardsWithFindings = [.. outcomes.Where(outcome => outcome.HasFindings).Select(outcome => outcome.Shard)],
    };

    /// <summary>Joins the reports of several batches of shards.</summary>
    public static ScrubOutcome Combine(bool dryRun, IReadOnlyList<ScrubOutcome> reports) => new(
        dryRun,
        reports.Sum(report => report.Shards),
        [.. reports.SelectMany(report => report.Copies).OrderBy(copy => copy.ShardId)],
        reports.Select(report => report.MarkFailure).LastOrDefault(failure => failure is not null),
        reports.Select(report => report.RecordFailure).LastOrDefault(failure => failure is not null),
        [.. reports.SelectMany(report => report.EmptyShardIds).Order()])
    {
        Breaks = [.. reports.SelectMany(report => report.Breaks)],
        ChangesVerdicts = reports.Any(report => report.ChangesVerdicts),
        SkippedShards = reports.Sum(report => report.SkippedShards),
        ShardsWithFindings = [.. reports.SelectMany(report => report.ShardsWithFindings)],
    };

    /// <summary>States the size of the sample.</summary>
    public string DescribeSample() => $"{Plural.Of(Sampled, "sampled vector")} in {Plural.Of(Shards, "shard")}";

    /// <summary>Names the <see cref="EmptyShardIds"/>, of which there must be at least one.</summary>
    public string DescribeEmptyShards() => EmptyShardIds.Length == 1
        ? $"shard {EmptyShardIds[0]}"
        : $"{EmptyShardIds.Length} shards, such as shard {EmptyShardIds[0]}";

    /// <summary>Names the collections of some of the <see cref="ShardsWithFindings"/>.</summary>
    public string DescribeCollections(IEnumerable<ulong> shardIds)
    {
        var ids = shardIds.ToHashSet();
        var names = ShardsWithFindings.Where(shard => ids.Contains(shard.ShardId))
            .Select(shard => $"'{shard.Collection}'")
            .ToImmutableSortedSet(StringComparer.Ordinal);
        var noun = names.Count == 1 ? "collection" : "collections";
        return $"{noun} {string.Join(", ", names)}";
    }

    /// <summary>The copies that are not ok. Empty shards are left out, because they are reported separately.</summary>
    public IEnumerable<CopyResult> GetProblems()
    {
        var emptyIds = EmptyShardIds.ToHashSet();
        return Copies.Where(copy => copy.Status != CopyStatus.Ok && !emptyIds.Contains(copy.ShardId));
    }

    private static long GetLargestSample(IEnumerable<CopyResult> copies) => copies.Max(copy => copy.Sampled);
}
