using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports shards whose Raft group cannot commit.</summary>
/// <remarks>This includes shards without any live replica, whose health is <see cref="ShardHealth.None"/>.</remarks>
internal sealed class MajorityChecker : ShardChecker
{
    public override CheckDefinition Definition => Checks.ShardsNoMajority;

    public override bool DegradesCluster => true;

    /// <summary>Whether writes fail for lack of a majority. Members that only the driver misses still vote.</summary>
    public static bool FailsWrites(PlacementSnapshot snapshot, in ShardTally tally) =>
        !tally.HasLiveMajority && !SignsOfLife.IsStillLed(snapshot, tally.Shard);

    /// <summary>Whether reads fail too, because no replica is live.</summary>
    public static bool FailsReads(in ShardTally tally) => tally.Health == ShardHealth.None;

    public override bool IsViolated(HealthContext context, in ShardTally tally) => !tally.HasLiveMajority;

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) =>
        tally.LiveCount == 0 ? "no live replica" : "no live majority";

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        var snapshot = context.Snapshot;
        var tallies = shardIds.Select(id => ShardTally.Of(snapshot, snapshot.Shards[id])).ToList();
        var failingCount = tallies.Count(tally => FailsWrites(snapshot, tally));
        if (failingCount == 0)
        {
            const string Problem = "no live majority, but the live replicas still name a leader, so writes should work";
            return ShardsHave(Severity.Error, shardIds, Problem, SilenceAdvice.Reconnect) with
            {
                WarnsAgainstRestart = true,
            };
        }

        var failure = DescribeFailure(tallies, failingCount);
        if (DroppedCollections.Describe(snapshot, shardIds) is { ExplainsAll: true } dropped)
        {
            return ShardsHave(Severity.Error, shardIds, failure, dropped.Text);
        }

        if (shardIds.Any(id => RestartedWorkers.BlockMajority(snapshot, snapshot.Shards[id])))
        {
            return ShardsHave(Severity.Error, shardIds, failure, RestartedWorkers.Advice);
        }

        var missing = new MissingMembers(snapshot, shardIds);
        var advice = missing.AdviseWithoutMajority();
        return missing.AreAllRetired
            ? ShardsHave(Severity.Error, shardIds, failure, advice) with { Essential = advice }
            : ShardsHave(
                Severity.Error, shardIds, failure, $"{advice}: a shard without a majority cannot replace its replicas");
    }

    private static string DescribeFailure(List<ShardTally> tallies, int failingCount)
    {
        var scope = failingCount == tallies.Count ? "" : InvariantText.Of($" on {failingCount} of them");
        var withoutLiveReplica = tallies.Count(tally => FailsReads(tally));
        if (withoutLiveReplica == 0)
        {
            return $"no live majority, so writes fail{scope}";
        }

        if (withoutLiveReplica == tallies.Count)
        {
            return "no live replica, so reads and writes fail";
        }

        return $"no live majority, so writes fail{scope}; "
            + $"reads fail too on {Plural.Of(withoutLiveReplica, "shard")} without a live replica";
    }
}
