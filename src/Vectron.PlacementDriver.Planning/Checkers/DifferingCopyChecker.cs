using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Copies;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports replicas that lack something which another one holds, where the scrub could not tell which one is wrong.</summary>
internal sealed class DifferingCopyChecker : ShardChecker
{
    public override CheckDefinition Definition => Checks.CopiesDiffer;

    public override bool DegradesCluster => true;

    public override bool IsViolated(HealthContext context, in ShardTally tally) =>
        tally.Shard.Scrub?.Differences is not null && FindWorkerIds(context.Snapshot, tally.Shard).Any();

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally)
    {
        var workerIds = new SortedSet<ulong>(FindWorkerIds(snapshot, tally.Shard));
        return $"copies differ on {Wording.FormatWorkers(workerIds)}";
    }

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        Shard[] shards = [.. shardIds.Select(id => context.Snapshot.Shards[id])];
        var workerIds = new SortedSet<ulong>(shards.SelectMany(shard => FindWorkerIds(context.Snapshot, shard)));
        return new Violation(
            Severity.Warning,
            $"a scrub found that the copies of {Wording.FormatShards(shardIds)} differ on "
                + $"{Wording.FormatWorkers(workerIds)}, and could not tell which are right",
            Advise(context.Snapshot, shards));
    }

    private static AdviceText Advise(PlacementSnapshot snapshot, Shard[] shards)
    {
        var shard = shards[0];
        var newCollection = $"load the vectors of {QuotedText.Whole(shard.Collection)} into a new collection";
        var check = "a lost insert and a missed delete look the same. Run " + ShellCommand.Of("scrub", shard.Collection)
            + ", and check the ids against your source. ";
        if (!RepairAdvice.MayBePossible(snapshot, [shard]))
        {
            return check + $"If a copy is wrong, {newCollection}";
        }

        var repair = ShellCommand.Template(InvariantText.Of($"repair --shard {shard.Id} --worker ID"));
        return check + "If one copy is wrong, run " + repair + $". Otherwise {newCollection}";
    }

    // Returns both sides of each difference: the worker that lacks something, and the worker that holds it.
    // Leaves out what a marked replica lacks, because MarkedCopyChecker reports that.
    private static IEnumerable<ulong> FindWorkerIds(PlacementSnapshot snapshot, Shard shard) =>
        ScrubDifferences.FindUnexplainedByDelete(snapshot, shard)
            .Where(difference => !snapshot.GetReplica(shard, difference.WorkerId).IsMarked)
            .SelectMany(difference => new[] { difference.WorkerId, difference.HolderId });
}
