using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.StateMachine.Validation;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>
/// Reports unverified replicas. They may lack vectors, because they started after the first writes or were far behind
/// when their worker restarted. Skips shards with a move in progress, because it is normal for a move's new replica to
/// be unverified for a while.
/// </summary>
internal sealed class UnverifiedCopyChecker : ShardChecker
{
    public override CheckDefinition Definition => Checks.Copies;

    public override bool DegradesCluster => true;

    public override bool CanBlockMoves => true;

    public override bool IsViolated(HealthContext context, in ShardTally tally) =>
        tally is { UnverifiedCount: > 0, Shard: { Bootstrapped: true, Move: null } };

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) =>
        $"unverified copy on {Wording.FormatWorkers(FindWorkersWithUnverifiedCopy(snapshot, tally.Shard))}";

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        var snapshot = context.Snapshot;
        var firstShard = snapshot.Shards[shardIds[0]];
        var firstWorkerId = FindWorkersWithUnverifiedCopy(snapshot, firstShard)[0];
        var example = shardIds.Count == 1
            ? InvariantText.Of($" (on worker {firstWorkerId})")
            : InvariantText.Of($", such as shard {firstShard.Id} on worker {firstWorkerId}");
        var problem = $"{Wording.FormatShards(shardIds, "has", "have")} an unverified replica "
            + $"that might lack vectors{example}";

        var allWorkerIds = new SortedSet<ulong>(
            shardIds.SelectMany(id => FindWorkersWithUnverifiedCopy(snapshot, snapshot.Shards[id])));
        if (allWorkerIds.Count > 1)
        {
            problem += $"; this concerns {Wording.FormatWorkers(allWorkerIds)}";
        }

        var advice = $"check collection {QuotedText.Whole(firstShard.Collection)} with "
            + ShellCommand.Template("scrub") + ", then run " + ShellCommand.Of("worker confirm", firstWorkerId);
        return new Violation(Severity.Warning, problem, ScrubAdvice.Adapt(context, shardIds, advice));
    }

    private static ulong[] FindWorkersWithUnverifiedCopy(PlacementSnapshot snapshot, Shard shard) =>
        [.. shard.Replicas.Where(id => snapshot.GetReplica(shard, id).Copy == CopyHealth.Unverified)];
}
