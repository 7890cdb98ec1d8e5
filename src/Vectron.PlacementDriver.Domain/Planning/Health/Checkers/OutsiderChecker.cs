using Vectron.PlacementDriver.Domain.Answers;
using Vectron.PlacementDriver.Domain.Shards;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports replicas that run but keep naming no leader, although their Raft group has a leader.</summary>
internal sealed class OutsiderChecker : ShardChecker
{
    public override string Name => "replicas-outside-group";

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
        var hasLastingOutsider = replicas.Any(IsLastingOutsider);

        // Another replica must take part. If none does, the heartbeats do not show which replica is at fault.
        return hasLastingOutsider && replicas.Any(replica => replica.TakesPart);
    }

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) =>
        DescribeOutsiders(snapshot, [tally.Shard.Id]);

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds) => new(
        Severity.Warning,
        $"{DescribeOutsiders(context.Snapshot, shardIds)} of {Wording.FormatShards(shardIds)}: "
            + "a replica that names no leader neither votes nor serves",
        "after a restart, wait until the worker has opened its shards; "
            + "otherwise check that it and the other workers reach each other at their raft addresses");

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
