using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Copies;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports replicas whose searches miss many of the vectors that they hold, according to a scrub.</summary>
internal sealed class PoorIndexChecker : ShardChecker
{
    public override CheckDefinition Definition => Checks.IndexPoor;

    public override bool DegradesCluster => true;

    public override bool IsViolated(HealthContext context, in ShardTally tally) =>
        !tally.Shard.GetPoorIndexWorkerIds().IsEmpty;

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) =>
        $"poor index on {Wording.FormatWorkers(tally.Shard.GetPoorIndexWorkerIds())}";

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        var shards = shardIds.Select(id => context.Snapshot.Shards[id]).ToArray();
        var workerIds = new SortedSet<ulong>(shards.SelectMany(shard => shard.GetPoorIndexWorkerIds()));
        var nextStep = GetNextStep(context.Snapshot, workerIds);
        var repair = RepairAdvice.MayBePossible(context.Snapshot, shards)
            ? "run " + RepairAdvice.GetCommand(shards)
            : "load the vectors into a new collection";
        return new Violation(
            Severity.Error,
            $"a scrub found that {Wording.FormatShards(shardIds, "has", "have")} a poor index on "
                + $"{Wording.FormatWorkers(workerIds)}, where searches miss stored vectors",
            $"{nextStep}. Without that setting, searches skip older vectors. Keep the scrubber running, "
                + "because only it notices that. If the index stays poor, " + repair)
        {
            NextStep = nextStep,
        };
    }

    // The state does not say why an index is poor. The setting comes first, because a new collection would need it too.
    private static string GetNextStep(PlacementSnapshot snapshot, IEnumerable<ulong> workerIds)
    {
        var hasUnchangedWorker = workerIds.Any(id => snapshot.FindWorker(id) is { HasFullSnapshots: false });
        var caution = hasUnchangedWorker
            ? ", but note that without full_snapshots, a restart can lose vectors and ruin searches"
            : "";
        var otherCauses = hasUnchangedWorker
            ? "Mass deletes cause this too, and so do updates and restarts on such workers"
            : "Mass deletes cause this too, and a restart repairs that";
        return "set VECTRON_SEGMENT_SEARCH_MAX_FANOUT=0 on the workers that lack it, "
            + $"and restart them in turn{caution}. {otherCauses}. "
            + "First read 'Repair a poor index' in docs/operate/scrub.md";
    }
}
