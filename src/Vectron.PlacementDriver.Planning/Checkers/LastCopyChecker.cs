using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>
/// Reports shards that should have several credible copies, but have at most one credible copy that is live.
/// </summary>
internal sealed class LastCopyChecker : ShardChecker
{
    public override CheckDefinition Definition => Checks.LastCopy;

    public override bool DegradesCluster => true;

    // CredibleCount counts only live copies. MajorityChecker reports the shards that have no live replica at all.
    public override bool IsViolated(HealthContext context, in ShardTally tally) =>
        tally is { LiveCount: > 0, CredibleCount: <= 1, Shard.ReplicationFactor: > 1 };

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) =>
        tally.CredibleCount == 0 ? "no complete copy is live" : "only one complete copy is left";

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        var advice = "do not stop or wipe the workers that hold these copies; "
            + "run " + ShellCommand.Template("explain SHARD") + " to see what each replica needs";
        var violation = ShardsHave(Severity.Error, shardIds, DescribeCopies(context.Snapshot, shardIds), advice);
        return violation with { Essential = "do not stop or wipe a worker that holds one" };
    }

    private static string DescribeCopies(PlacementSnapshot snapshot, IReadOnlyList<ulong> shardIds)
    {
        var withoutCredibleCopy = shardIds.Count(id => ShardTally.Of(snapshot, snapshot.Shards[id]).CredibleCount == 0);
        if (withoutCredibleCopy == shardIds.Count)
        {
            return "no complete copy on a live worker";
        }

        return withoutCredibleCopy == 0
            ? "only one complete copy left on a live worker"
            : "at most one complete copy left on a live worker";
    }
}
