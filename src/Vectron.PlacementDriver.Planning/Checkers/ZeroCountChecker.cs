using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.SplitMerge;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports counts of 0 that a scrub contradicts, where they would cause a merge.</summary>
internal sealed class ZeroCountChecker : ShardChecker
{
    public override CheckDefinition Definition => Checks.CountsWrong;

    public override bool IsViolated(HealthContext context, in ShardTally tally) =>
        context.Snapshot.Settings.MergeVectors > 0 && ZeroCounts.AreContradicted(context.Snapshot, tally.Shard);

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) => "vector counts are wrong";

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds) => new(
        Severity.Warning,
        $"the counts of {Wording.FormatShards(shardIds)} are wrong: the workers count 0, but a scrub found vectors. "
            + "So no split or merge begins",
        "check that the workers' change 20 sees their keys. If you have just deleted all vectors, run "
            + ShellCommand.Of("scrub", context.Snapshot.Shards[shardIds[0]].Collection));
}
