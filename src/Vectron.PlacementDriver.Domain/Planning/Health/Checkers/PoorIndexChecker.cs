using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Copies;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports replicas whose searches miss many of the vectors that they hold, according to a scrub.</summary>
internal sealed class PoorIndexChecker : ShardChecker
{
    public override string Name => "index-poor";

    public override bool DegradesCluster => true;

    public override bool IsViolated(HealthContext context, in ShardTally tally) =>
        !tally.Shard.GetPoorIndexWorkerIds().IsEmpty;

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) =>
        $"poor index on {Wording.FormatWorkers(tally.Shard.GetPoorIndexWorkerIds())}";

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        var shards = shardIds.Select(id => context.Snapshot.Shards[id]);
        var workerIds = new SortedSet<ulong>(shards.SelectMany(shard => shard.GetPoorIndexWorkerIds()));
        return new Violation(
            Severity.Error,
            $"a scrub found that {Wording.FormatShards(shardIds, "has", "have")} a poor index on "
                + $"{Wording.FormatWorkers(workerIds)}, where searches miss stored vectors",
            "repair the index as docs/vectron-workers.md describes, then scrub again");
    }
}
