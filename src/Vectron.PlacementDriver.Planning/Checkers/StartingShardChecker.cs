using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Statuses;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports the shards of a new collection that have not elected their first leader yet. That is no outage.</summary>
internal sealed class StartingShardChecker : ShardChecker
{
    public override CheckDefinition Definition => Checks.ShardsStarting;

    /// <summary>Whether a shard is still within the time that it normally needs to elect its first leader.</summary>
    public static bool IsStarting(PlacementSnapshot snapshot, in ShardTally tally) =>
        tally is { Shard.Bootstrapped: false, Health: ShardHealth.Full or ShardHealth.Reduced }
        && snapshot.IsNew(tally.Shard);

    public override bool IsViolated(HealthContext context, in ShardTally tally) => IsStarting(context.Snapshot, tally);

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) => "no leader yet";

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds) => new(
        Severity.Warning,
        $"{Wording.FormatShards(shardIds, "is", "are")} new and still starting",
        "wait a few seconds: a new shard takes writes once it has elected a leader");
}
