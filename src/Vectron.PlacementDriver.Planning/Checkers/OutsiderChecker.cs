using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports replicas that run but keep naming no leader, unless their shard counts as leaderless.</summary>
internal sealed class OutsiderChecker : ShardChecker
{
    public override CheckDefinition Definition => Checks.ReplicasOutsideGroup;

    public override bool DegradesCluster => true;

    public override bool IsViolated(HealthContext context, in ShardTally tally)
    {
        var hasOutsider = tally.Shard.Outsiders is not null;
        if (!hasOutsider)
        {
            return false;
        }

        // During an election, a replica is briefly an outsider. It stays outside if that lasts longer.
        var replicas = context.Snapshot.GetReplicas(tally.Shard);
        if (!replicas.Any(IsLastingOutsider))
        {
            return false;
        }

        // If no replica takes part, only a restart shows which one is at fault. LeaderChecker takes over once the shard
        // counts as leaderless.
        return replicas.Any(replica => replica.TakesPart)
            || (tally.HasLeader && OpeningReplicas.DelayElection(context.Snapshot, tally.Shard));
    }

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) =>
        DescribeOutsiders(snapshot, [tally.Shard.Id]);

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        var snapshot = context.Snapshot;
        var problem = $"{DescribeOutsiders(snapshot, shardIds)} of {Wording.FormatShards(shardIds)}: "
            + "a replica that names no leader neither votes nor serves";
        var replicas = shardIds.SelectMany(id => snapshot.GetReplicas(snapshot.Shards[id])).Where(IsLastingOutsider);
        if (replicas.Where(replica => replica.IsStranded).Take(1).ToArray() is [var stranded])
        {
            var steps = StrandedAdvice.For(stranded.Shard.Id, stranded.WorkerId);
            return new Violation(Severity.Error, problem, steps) { Essential = steps.Text };
        }

        var openingIds = shardIds
            .Where(id => snapshot.GetReplicas(snapshot.Shards[id]).Any(OpeningReplicas.Include))
            .ToArray();
        if (openingIds.Length > 0)
        {
            problem += $"; {OpeningReplicas.Describe(snapshot, openingIds)}";
        }

        var advice = openingIds.Length == shardIds.Count
            ? OpeningReplicas.Advise(snapshot, openingIds)
            : "after a restart, wait until the worker has opened its shards; "
                + "otherwise check that it and the other workers reach each other at their raft addresses";
        return new Violation(Severity.Warning, problem, advice) { Essential = advice };
    }

    // RemovedReplicaChecker reports the replicas that are no longer members.
    private static bool IsLastingOutsider(Replica replica) =>
        replica.StaysOutside && !RemovedReplicas.Include(replica.Shard, replica.WorkerId);

    // For example: "worker 3 stays outside the group".
    private static string DescribeOutsiders(PlacementSnapshot snapshot, IReadOnlyList<ulong> shardIds)
    {
        ulong[] workerIds =
        [
            .. shardIds.SelectMany(id => snapshot.GetReplicas(snapshot.Shards[id]))
                .Where(IsLastingOutsider)
                .Select(replica => replica.WorkerId)
                .Distinct()
                .Order(),
        ];
        var verb = workerIds.Length == 1 ? "stays" : "stay";
        return $"{Wording.FormatWorkers(workerIds)} {verb} outside the group";
    }
}
