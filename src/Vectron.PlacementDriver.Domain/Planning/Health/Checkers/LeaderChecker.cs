using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Validation;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports shards without a serving leader.</summary>
internal sealed class LeaderChecker : ShardChecker
{
    public override string Name => "shards-leaderless";

    public override bool DegradesCluster => true;

    public override bool IsViolated(HealthContext context, in ShardTally tally) => !tally.HasLeader && !StartingShardChecker.IsStarting(context.Snapshot, tally);

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) =>
        tally.Shard.LeaderId == 0 ? "no leader yet"
        : tally.Shard.Leaderless == true ? "its members name no leader"
        : InvariantText.Of($"leader {tally.Shard.LeaderId} is {HealthNames.Of(snapshot.GetReplica(tally.Shard, tally.Shard.LeaderId).Health)}");

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds) => new(
        Severity.Error,
        $"{Wording.FormatShards(shardIds, "has", "have")} no serving leader, so writes fail",
        "run 'vectron-pd shards --problems' for details; a shard needs a majority of its replicas running, and they must reach each other at their raft addresses");
}
