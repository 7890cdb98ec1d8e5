using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>
/// Reports copies in doubt: the replica once seemed so far behind that it may have missed vectors. Routes prefer a
/// proven majority to such a copy, and the driver does not rely on it when it removes another replica.
/// </summary>
internal sealed class UnprovenCopyChecker : ShardChecker
{
    public override CheckDefinition Definition => Checks.CopiesUnproven;

    public override bool CanBlockMoves => true;

    public override bool IsViolated(HealthContext context, in ShardTally tally)
    {
        var hasCopyInDoubt = tally.UnprovenCount > 0;
        return hasCopyInDoubt && tally.Shard is { Bootstrapped: true, Move: null };
    }

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally)
    {
        var workerIds = FindWorkersInDoubt(snapshot, tally.Shard).Order().ToArray();
        return $"unverified on {Wording.FormatWorkers(workerIds)}";
    }

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        Shard[] shards = [.. shardIds.Select(id => context.Snapshot.Shards[id])];
        var workerIds = new SortedSet<ulong>(shards.SelectMany(shard => FindWorkersInDoubt(context.Snapshot, shard)));
        var workers = Wording.FormatWorkers(workerIds);
        var advice = "run " + ShellCommand.Of("scrub", shards[0].Collection)
            + "; a clean scrub shows that the copies are complete";
        return new Violation(
            Severity.Warning,
            $"{Wording.FormatShards(shardIds, "has an unverified copy", "have unverified copies")} on {workers}: "
                + "heartbeats showed a lag in which vectors may have been missed",
            ScrubAdvice.Adapt(context, shardIds, advice));
    }

    private static IEnumerable<ulong> FindWorkersInDoubt(PlacementSnapshot snapshot, Shard shard) =>
        snapshot.GetReplicas(shard)
            .Where(replica => replica is { IsCredible: true, IsProven: false })
            .Select(replica => replica.WorkerId);
}
