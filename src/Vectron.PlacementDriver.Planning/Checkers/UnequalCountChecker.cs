using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports replicas that have reported different numbers of vectors at the same log index.</summary>
internal sealed class UnequalCountChecker : ShardChecker
{
    public override CheckDefinition Definition => Checks.CountsDiffer;

    public override bool DegradesCluster => true;

    // Once a scrub has marked one of the two, MarkedCopyChecker says more.
    public override bool IsViolated(HealthContext context, in ShardTally tally) =>
        tally.Shard.CountDifference is { } difference
        && !context.Snapshot.GetReplica(tally.Shard, difference.WorkerId).IsMarked
        && !context.Snapshot.GetReplica(tally.Shard, difference.HolderId).IsMarked;

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) => "vector counts differ";

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        var shard = context.Snapshot.Shards[shardIds[0]];
        var repair = ShellCommand.Template(InvariantText.Of($"repair --shard {shard.Id} --worker ID"));
        var effect = shard.CountDifference!.Outliers is { } outliers
            ? $"; routes avoid {Wording.FormatWorkers([.. outliers.Select(outlier => outlier.WorkerId)])}"
            : "";
        return new Violation(
            Severity.Warning,
            $"the copies of {Wording.FormatShards(shardIds)} differ: {RecordComparedCounts.Describe(shard)}{effect}",
            "run " + ShellCommand.Of("scrub", shard.Collection) + ". A sample can miss a few vectors. If it finds "
                + "nothing, compare the counts with your source, and name the wrong copy with " + repair);
    }
}
