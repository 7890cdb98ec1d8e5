using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Copies;
using Vectron.PlacementDriver.Domain.Placement;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>
/// Reports copies that lack vectors, according to a scrub. Copies on search-only workers are reported too.
/// </summary>
internal sealed class MarkedCopyChecker : ShardChecker
{
    private const string NoDonorAdvice = "where all replicas are marked, each may hold vectors that a refill would "
        + "overwrite, so load the vectors from their source into a new collection. Otherwise ";

    private const string RefillAdvice = "run 'vectron-pd scrub --all' to find a donor. If it names one, "
        + "refill the worker as docs/scrub.md describes, then run 'vectron-pd worker confirm ID'";

    private const string UndecidedAdvice = "refill nothing yet: a marked worker may hold vectors that others have "
        + "lost. Run 'vectron-pd scrub --all', which says what to do if they should exist, and if they were deleted. "
        + "Repair as docs/scrub.md describes, then run 'vectron-pd worker confirm ID'";

    public override string Name => "copies-marked";

    public override bool DegradesCluster => true;

    public override bool CanBlockMoves => true;

    /// <summary>The workers that hold a marked copy of a shard, sorted by id.</summary>
    public static ulong[] FindWorkersWithMarkedCopy(PlacementSnapshot snapshot, Shard shard) =>
        [.. shard.GetMarkedWorkerIds().Where(id => shard.Replicas.Contains(id) || snapshot.SearchOnlyWorkerIds.Contains(id))];

    public override bool IsViolated(HealthContext context, in ShardTally tally) =>
        !tally.Shard.GetMarkedWorkerIds().IsEmpty && FindWorkersWithMarkedCopy(context.Snapshot, tally.Shard).Length > 0;

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) => $"incomplete copy on {Wording.FormatWorkers(FindWorkersWithMarkedCopy(snapshot, tally.Shard))}";

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        Shard[] shards = [.. shardIds.Select(id => context.Snapshot.Shards[id])];
        var workers = new SortedSet<ulong>(shards.SelectMany(shard => FindWorkersWithMarkedCopy(context.Snapshot, shard)));
        ulong[] fullyMarkedShardIds = [.. shards.Where(shard => CopyRule.AreAllMarked(context.Snapshot, shard)).Select(shard => shard.Id)];
        var hasStaleCopy = shards.Any(shard => shard.CopyRecords?.Any(record => record.Reason == CopyReason.Stale) == true);
        var problem = $"a scrub found that {Wording.FormatShards(shardIds, "lacks", "lack")} "
            + $"{(hasStaleCopy ? "vectors or later changes" : "vectors")} on {Wording.FormatWorkers(workers)}";

        // Advise against a refill if a marked worker may hold vectors that the others lack. The scrub records do not
        // show whether the others deleted those vectors or lost them.
        var losses = ScrubDifferences.DescribeRefillLosses(context.Snapshot, workers);
        var advice = hasStaleCopy || losses.Length > 0 ? UndecidedAdvice : RefillAdvice;
        if (fullyMarkedShardIds.Length > 0)
        {
            problem += $"; {Wording.FormatShards(fullyMarkedShardIds, "has", "have")} no complete replica, "
                + "so gateways use marked ones";
            advice = NoDonorAdvice + advice;
        }

        return new Violation(Severity.Error, problem, advice + losses);
    }
}
