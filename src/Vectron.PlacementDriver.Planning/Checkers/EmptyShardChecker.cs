using Vectron.PlacementDriver.Health;
using Vectron.PlacementDriver.Planning.Advice;
using Vectron.PlacementDriver.Planning.Diagnosis;
using Vectron.PlacementDriver.Planning.Shards;
using Vectron.PlacementDriver.StateMachine.Answers;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Statuses;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Planning.Checkers;

/// <summary>Reports written shards in which no copy's searches find anything, unless that was confirmed.</summary>
internal sealed class EmptyShardChecker : ShardChecker
{
    public override CheckDefinition Definition => Checks.ShardsEmpty;

    public override bool IsViolated(HealthContext context, in ShardTally tally) =>
        tally.Shard.Scrub is { Emptiness.IsConfirmed: false };

    public override string? Describe(PlacementSnapshot snapshot, in ShardTally tally) => "searches found nothing";

    public override Violation Summarize(HealthContext context, IReadOnlyList<ulong> shardIds)
    {
        var workerIds = ChooseWorkersToConfirm(context.Snapshot, shardIds);
        return new Violation(
            Severity.Warning,
            $"a scrub's searches found nothing in any copy of {Wording.FormatShards(shardIds)}, despite earlier writes",
            $"if all empty shards of {Wording.FormatWorkers(workerIds)} should be empty, run "
                + ScrubAdvice.BuildCommand("worker confirm", workerIds, "--allow-empty")
                + ". If vectors were written since, run " + ShellCommand.Of("scrub --all")
                + ". Otherwise every copy has lost its vectors or its index: see docs/operate/scrub.md#results");
    }

    // One worker's confirmation is enough for each of its shards.
    private static ulong[] ChooseWorkersToConfirm(PlacementSnapshot snapshot, IReadOnlyList<ulong> shardIds)
    {
        var workerIds = new SortedSet<ulong>();
        foreach (var shard in shardIds.Select(id => snapshot.Shards[id]))
        {
            if (!workerIds.Overlaps(shard.Replicas))
            {
                workerIds.Add(ChooseWorker(snapshot, shard));
            }
        }

        return [.. workerIds];
    }

    private static ulong ChooseWorker(PlacementSnapshot snapshot, Shard shard) =>
        shard.Replicas.MinBy(id => (!snapshot.GetReplica(shard, id).IsLive, id));
}
