using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports the <see cref="RemovedReplicas"/>, which their groups never take back.</summary>
internal sealed class RemovedReplicaChecker : ShardChecker
{
    public override CheckDefinition Definition => Checks.ReplicasRemoved;

    public override bool DegradesCluster => true;

    public override bool IsViolated(HealthContext context, in ShardTally tally) => RemovedReplicas.Exist(tally.Shard);

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) =>
        $"its group has removed {FormatWorkers([tally.Shard])}";

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        var workers = FormatWorkers(shardIds.Select(id => context.Snapshot.Shards[id]));
        return new Violation(
            Severity.Warning,
            $"{Wording.FormatShards(shardIds, "lists", "each list")} a replica that its group has removed, "
                + $"on {workers}. Such a replica never runs again",
            "to drop it and keep every other copy, run " + ShellCommand.Of("freeze declare") + ", wait 20 s, and run "
                + ShellCommand.Of("freeze leave") + "; see docs/appendices/migration.md");
    }

    private static string FormatWorkers(IEnumerable<Shard> shards) =>
        Wording.FormatWorkers(new SortedSet<ulong>(shards.SelectMany(RemovedReplicas.FindWorkerIds)));
}
