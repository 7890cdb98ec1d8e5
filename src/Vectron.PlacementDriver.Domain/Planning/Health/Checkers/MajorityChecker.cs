using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Shared;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports shards whose Raft group cannot commit.</summary>
internal sealed class MajorityChecker : ShardChecker
{
    public override string Name => "shards-no-majority";

    public override bool DegradesCluster => true;

    public override bool IsViolated(HealthContext context, in ShardTally tally) =>
        tally.Health is ShardHealth.NoMajority or ShardHealth.None;

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) => tally.LiveCount == 0 ? "no live replica" : "no live majority";

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds) => new(
        Severity.Error,
        $"{Wording.FormatShards(shardIds, "has", "have")} {DescribeFailure(context.Snapshot, shardIds)}",
        "bring the missing workers back: a shard without a majority cannot replace its replicas");

    private static string DescribeFailure(PlacementSnapshot snapshot, IReadOnlyList<ulong> shardIds) =>
        shardIds.Count(id => ShardTally.Of(snapshot, snapshot.Shards[id]).Health == ShardHealth.None) switch
        {
            0 => "no live majority, so writes fail",
            var count when count == shardIds.Count => "no live replica, so reads and writes fail",
            var count => $"no live majority, so writes fail; reads fail too on {Plural.Of(count, "shard")} without a live replica",
        };
}
