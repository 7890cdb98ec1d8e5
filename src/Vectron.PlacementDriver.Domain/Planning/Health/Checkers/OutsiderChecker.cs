using Vectron.PlacementDriver.Domain.Answers;

namespace Vectron.PlacementDriver.Domain.Health.Checkers;

/// <summary>Reports replicas that run but keep naming no leader, although their Raft group has a leader.</summary>
internal sealed class OutsiderChecker : ShardChecker
{
    public override string Name => "replicas-outside-group";

    public override bool DegradesCluster => true;

    // A shard is reported only if some other replica names a leader. If no replica does, the heartbeats do not show
    // which replica is at fault.
    public override bool IsViolated(HealthContext context, in ShardTally tally)
    {
        if (tally.Shard.Outsiders is null)
        {
            return false;
        }

        var replicas = context.Snapshot.GetReplicas(tally.Shard);
        return replicas.Any(replica => replica.StaysOutside) && replicas.Any(replica => replica.TakesPart);
    }

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) =>
        $"{FormatWhoStays(snapshot, [tally.Shard.Id])} outside the group";

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds) => new(
        Severity.Warning,
        $"{FormatWhoStays(context.Snapshot, shardIds)} outside the group of {Wording.FormatShards(shardIds)}: "
            + "a replica that names no leader neither votes nor serves",
        "after a restart, wait until the worker has opened its shards; otherwise check that it and the other workers reach each other at their raft addresses");

    private static string FormatWhoStays(PlacementSnapshot snapshot, IReadOnlyList<ulong> shardIds)
    {
        ulong[] workerIds =
        [
            .. shardIds.SelectMany(id => snapshot.GetReplicas(snapshot.Shards[id]))
                .Where(replica => replica.StaysOutside)
                .Select(replica => replica.WorkerId)
                .Distinct()
                .Order(),
        ];
        var verb = workerIds.Length == 1 ? "stays" : "stay";
        return $"{Wording.FormatWorkers(workerIds)} {verb}";
    }
}
