using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Copies;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports copies that a scrub has marked as lacking or stale, also on search-only workers.</summary>
internal sealed class MarkedCopyChecker : ShardChecker
{
    private const int MaxListedCollections = 5;

    public override CheckDefinition Definition => Checks.CopiesMarked;

    public override bool DegradesCluster => true;

    public override bool CanBlockMoves => true;

    /// <summary>The workers that hold a marked copy of a shard, sorted by id.</summary>
    public static ulong[] FindWorkersWithMarkedCopy(PlacementSnapshot snapshot, Shard shard) =>
        [.. shard.GetMarkedWorkerIds().Where(id => IsReplicaOrSearchOnly(snapshot, shard, id))];

    public override bool IsViolated(HealthContext context, in ShardTally tally)
    {
        // Most shards have no marks. Testing that first avoids an allocation for each of them.
        var hasMarks = !tally.Shard.GetMarkedWorkerIds().IsEmpty;
        return hasMarks && FindWorkersWithMarkedCopy(context.Snapshot, tally.Shard).Length > 0;
    }

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) =>
        $"incomplete copy on {Wording.FormatWorkers(FindWorkersWithMarkedCopy(snapshot, tally.Shard))}";

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        var snapshot = context.Snapshot;
        Shard[] shards = [.. shardIds.Select(id => snapshot.Shards[id])];
        var workerIds = new SortedSet<ulong>(shards.SelectMany(shard => FindWorkersWithMarkedCopy(snapshot, shard)));
        var hasStaleCopy = shards.Any(HasStaleCopy);
        var missingData = hasStaleCopy ? "vectors or later changes" : "vectors";
        var problem = $"a scrub found that {Wording.FormatShards(shardIds, "lacks", "lack")} "
            + $"{missingData} on {Wording.FormatWorkers(workerIds)}, in {FormatCollections(shards)}";

        var fullyMarkedShardIds = shardIds.Where(id => CopyRules.AreAllMarked(snapshot, snapshot.Shards[id])).ToArray();
        if (fullyMarkedShardIds.Length > 0)
        {
            problem += $"; {Wording.FormatShards(fullyMarkedShardIds, "has", "have")} no complete replica, "
                + "so gateways use incomplete ones";
        }

        var searchOnlyIds = workerIds.Where(snapshot.SearchOnlyWorkerIds.Contains).ToArray();
        var advice = new List<AdviceText>();
        if (searchOnlyIds.Length < workerIds.Count)
        {
            advice.Add(RepairAdvice.ForMarkedShards(context, shards));
        }

        if (searchOnlyIds.Length > 0)
        {
            advice.Add($"search-only {Wording.FormatWorkers(searchOnlyIds)} cannot be repaired: stop such a worker and "
                + "run " + ShellCommand.Template("worker remove ID") + ", or load the vectors into a new collection");
        }

        return new Violation(Severity.Error, problem, AdviceText.Join("; ", advice));
    }

    private static string FormatCollections(Shard[] shards)
    {
        var names = new SortedSet<string>(shards.Select(shard => shard.Collection), StringComparer.Ordinal);
        var noun = names.Count == 1 ? "collection" : "collections";
        var listed = string.Join(", ", names.Take(MaxListedCollections).Select(QuotedText.Whole));
        return names.Count > MaxListedCollections
            ? InvariantText.Of($"{noun} {listed} and {names.Count - MaxListedCollections} more")
            : $"{noun} {listed}";
    }

    private static bool IsReplicaOrSearchOnly(PlacementSnapshot snapshot, Shard shard, ulong workerId) =>
        shard.Replicas.Contains(workerId) || snapshot.SearchOnlyWorkerIds.Contains(workerId);

    private static bool HasStaleCopy(Shard shard) =>
        shard.CopyRecords is { } records && records.Any(record => record.Reason == CopyReason.Stale);
}
