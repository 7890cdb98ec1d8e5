using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports copies in which a scrub found missing vectors, including those of search-only workers.</summary>
internal sealed class MarkedCopyChecker : ShardChecker
{
    public override string Name => "copies-marked";

    public override bool Degrades => true;

    public override bool BlocksMoves => true;

    /// <summary>The workers that hold a marked copy of a shard, ascending.</summary>
    public static ulong[] FindMarkedWorkers(PlacementSnapshot snapshot, Shard shard) =>
        [.. (shard.MarkedCopies ?? []).Where(id => shard.Replicas.Contains(id) || snapshot.SearchOnlyWorkerIds.Contains(id))];

    public override bool IsViolated(HealthContext context, in ShardTally tally) =>
        tally.Shard.MarkedCopies is not null && FindMarkedWorkers(context.Snapshot, tally.Shard).Length > 0;

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) => $"incomplete copy on {Wording.Workers(FindMarkedWorkers(snapshot, tally.Shard))}";

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        Shard[] shards = [.. shardIds.Select(id => context.Snapshot.Shards[id])];
        var workers = new SortedSet<ulong>(shards.SelectMany(shard => FindMarkedWorkers(context.Snapshot, shard)));
        ulong[] allMarked = [.. shards.Where(shard => shard.Replicas.All(shard.IsMarkedOn)).Select(shard => shard.Id)];
        return new Violation(
            Severity.Error,
            $"a scrub found that {Wording.Shards(shardIds, "lacks", "lack")} vectors on {Wording.Workers(workers)}"
                + (allMarked.Length == 0 ? "" : $"; {Wording.Shards(allMarked, "has", "have")} no complete replica, so gateways use all replicas"),
            "refill the worker as docs/vectron-workers.md describes, then run worker confirm ID");
    }
}
