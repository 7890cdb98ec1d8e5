using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports copies whose workers may have skipped the commands of a split, until a scrub reads them.</summary>
internal sealed class SplitLogChecker : ShardChecker
{
    public override CheckDefinition Definition => Checks.CopiesWithoutSplit;

    public override bool DegradesCluster => true;

    public override bool IsViolated(HealthContext context, in ShardTally tally) =>
        SplitLog.IsIn(tally.Shard) && context.Snapshot.GetReplicas(tally.Shard).Any(IsUnchecked);

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) => "a worker lacks 'split'";

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        var snapshot = context.Snapshot;
        var replicas = shardIds.SelectMany(id => snapshot.GetReplicas(snapshot.Shards[id])).Where(IsUnchecked);
        var workers = Wording.FormatWorkers([.. replicas.Select(replica => replica.WorkerId).Distinct().Order()]);
        return new Violation(
            Severity.Warning,
            $"without the capability 'split', {workers} may have skipped the vectors that a split or merge copied into "
                + Wording.FormatShards(shardIds),
            "run " + ShellCommand.Of("scrub", snapshot.Shards[shardIds[0]].Collection)
                + ", and compare the results with your source");
    }

    private static bool IsUnchecked(Replica replica) =>
        replica.Worker is { } worker
        && SplitLog.IsSkippedBy(worker, replica.Shard)
        && replica.Shard.Scrub?.ComparedIds.Contains(worker.Id) != true;
}
