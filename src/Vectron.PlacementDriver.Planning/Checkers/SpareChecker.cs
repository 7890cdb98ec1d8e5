using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Moves;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>
/// Warns about shards that have no spare worker for a repair. A move uses up one of the shard's spare workers, unless
/// its source can return.
/// </summary>
internal sealed class SpareChecker : ShardChecker
{
    public override CheckDefinition Definition => Checks.NoSpare;

    public override bool CanBlockMoves => true;

    public override bool IsViolated(HealthContext context, in ShardTally tally)
    {
        var shard = tally.Shard;
        if (shard.ReplicationFactor <= 1 || context.WillHaveSpareWorker(shard))
        {
            return false;
        }

        var isPoolLargeEnough = context.GetPool(context.GetMatchingWorkers(shard).Rules.Pool).HealthyCount
            > shard.ReplicationFactor;
        if (isPoolLargeEnough)
        {
            // There are other workers, but this shard cannot use them. For example, they are its former members.
            return true;
        }

        // The pool is too small for a spare worker, which RepairHeadroomChecker or ReplicationFactorChecker reports
        // once for all shards. So only a shard that also has former members is reported here.
        return shard.FormerHosts.Any(formerHost => formerHost.WasMember)
            && !ReturnRule.CanAllReplicasReturn(context.Snapshot, shard);
    }

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) => "no spare worker";

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds) => new(
        Severity.Warning,
        $"{Wording.FormatShards(shardIds, "has", "have")} {context.Advice.DescribeNoSpare(shardIds)}",
        context.Advice.AppendPool(shardIds, context.Advice.PrependRemedy(shardIds, Advise(context, shardIds))));

    private static string Advise(HealthContext context, IReadOnlyList<ulong> shardIds) =>
        shardIds.All(id => ReturnRule.CanAllReplicasReturn(context.Snapshot, context.Snapshot.Shards[id]))
            ? context.Advice.AppendLimitOnReturns(shardIds, "add a worker")
            : $"add a worker: {ReplicaAdvice.ReturnNeedsRejoin}; "
                + "with reserve_spare_worker=1, balancing keeps one spare worker for each shard";
}
