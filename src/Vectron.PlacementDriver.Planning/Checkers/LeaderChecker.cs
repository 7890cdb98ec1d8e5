using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports shards without a serving leader.</summary>
internal sealed class LeaderChecker : ShardChecker
{
    public override CheckDefinition Definition => Checks.ShardsLeaderless;

    public override bool DegradesCluster => true;

    public override bool IsViolated(HealthContext context, in ShardTally tally) => !tally.HasLeader && !StartingShardChecker.IsStarting(context.Snapshot, tally);

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally)
    {
        var shard = tally.Shard;
        if (shard.LeaderId == 0)
        {
            return "no leader yet";
        }

        if (OpeningReplicas.DelayElection(snapshot, shard))
        {
            return "no leader while it opens after a restart";
        }

        if (shard.Leaderless == true)
        {
            return "its members name no leader";
        }

        var leader = snapshot.GetReplica(shard, shard.LeaderId);
        return InvariantText.Of($"leader {shard.LeaderId} is {HealthNames.Of(leader.Health)}");
    }

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        var failingCount = SignsOfLife.CountUnled(context.Snapshot, shardIds);
        if (failingCount == 0)
        {
            const string Problem = "a silent leader, but the live replicas still follow it, so writes should work";
            return ShardsHave(Severity.Error, shardIds, Problem, SilenceAdvice.Reconnect) with
            {
                WarnsAgainstRestart = true,
            };
        }

        var scope = failingCount == shardIds.Count ? "" : InvariantText.Of($" on {failingCount} of them");
        var problem = $"no serving leader, so writes fail{scope}";
        var snapshot = context.Snapshot;
        var openingIds = shardIds.Where(id => OpeningReplicas.DelayElection(snapshot, snapshot.Shards[id])).ToArray();
        if (openingIds.Length > 0)
        {
            problem += $"; {OpeningReplicas.Describe(snapshot, openingIds)}";
        }

        var advice = GetAdvice(snapshot, shardIds, openingIds);
        return ShardsHave(Severity.Error, shardIds, problem, advice) with
        {
            Essential = GetEssentialAdvice(snapshot, shardIds, openingIds),
        };
    }

    private static AdviceText GetAdvice(PlacementSnapshot snapshot, IReadOnlyList<ulong> shardIds, ulong[] openingIds)
    {
        var general = "run " + ShellCommand.Of("shards --problems") + " for details; a shard needs a majority of its "
            + "replicas running, and they must reach each other at their raft addresses";
        if (openingIds.Length == 0)
        {
            return general;
        }

        var whileOpening = OpeningReplicas.Advise(snapshot, openingIds);
        return openingIds.Length == shardIds.Count
            ? whileOpening
            : $"{whileOpening}. For the other shards, " + general;
    }

    private static string GetEssentialAdvice(
        PlacementSnapshot snapshot, IReadOnlyList<ulong> shardIds, ulong[] openingIds)
    {
        if (openingIds.Length > 0)
        {
            return OpeningReplicas.Advise(snapshot, openingIds);
        }

        // A missing worker does not explain why a live majority elects no leader.
        var tallies = shardIds.Select(id => ShardTally.Of(snapshot, snapshot.Shards[id]));
        return tallies.Any(tally => tally.HasLiveMajority)
            ? "if this lasts, check that the live workers reach each other at their raft addresses"
            : "";
    }
}
